#include "core/engine/txn/multi_writer/peer_requests.h"

#include <absl/cleanup/cleanup.h>

#include "core/base/blocking.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {

/// A reply from the same host is awaited this long without telling the worker pool, because moving
/// the thread's other sessions to a spare thread costs more than the round trip.
constexpr int64_t kBriefReplyWaitUs = 1500;
constexpr int64_t kReplyKillPollUs = 20'000;
constexpr int64_t kReleaseWaitUs = 100'000;

bool IsRequestKilled(const std::atomic<int>* killed) {
  return killed != nullptr && killed->load(std::memory_order_relaxed) != 0;
}

}  // namespace

void PeerRequests::CountRequest(uint64_t began_ns) {
  counters_.requests.fetch_add(1, std::memory_order_relaxed);
  counters_.request_us.fetch_add((clock_.MonotonicNanos() - began_ns) / 1000,
                                 std::memory_order_relaxed);
}

Reply PeerRequests::Await(ReplyWaiter& waiter, const std::atomic<int>* killed) {
  std::optional<Reply> reply = waiter.Next(link_.is_remote() ? 0 : kBriefReplyWaitUs);
  if (reply) return *std::move(reply);
  const BlockingScope blocking;
  while (!(reply = waiter.Next(kReplyKillPollUs))) {
    if (IsRequestKilled(killed)) throw MakeError(ErrorCode::kQueryInterrupted);
  }
  return *std::move(reply);
}

// ---- locks ----

std::optional<PeerRequests::Grant> PeerRequests::Acquire(const LockClient::Owner& owner,
                                                         uint64_t weight,
                                                         const LockRequest& request,
                                                         const LockWaitOptions& wait_options) {
  const bool times_out = wait_options.wait == LockWait::kWait && wait_options.timeout_ms == 0;
  const AcquireMessage message{
      .weight = weight, .wait = times_out ? LockWait::kNoWait : wait_options.wait, .lock = request};
  for (;;) {
    if (const auto outcome = client_.AcquireLocally(owner, request)) return Grant{*outcome};
    if (!link_.AwaitConnection(wait_options.killed)) return std::nullopt;
    ReplyWaiter waiter;
    const uint64_t began_ns = clock_.MonotonicNanos();
    if (!client_.Acquire(owner, message, waiter.callback())) continue;
    const std::optional<Grant> grant = AwaitGrant(*owner, waiter, wait_options);
    CountRequest(began_ns);
    if (!grant) continue;
    return times_out && grant->outcome == LockOutcome::kUnavailable ? Grant{LockOutcome::kTimeout}
                                                                    : grant;
  }
}

/// The request is never abandoned, because the owner may have only one at a time.
std::optional<PeerRequests::Grant> PeerRequests::AwaitGrant(const ClientOwner& owner,
                                                            ReplyWaiter& waiter,
                                                            const LockWaitOptions& wait_options) {
  Reply reply = Await(waiter, /*killed=*/nullptr);
  std::optional<LockOutcome> cancelled;
  if (reply.code == ReplyCode::kWaiting) reply = AwaitLock(owner, waiter, wait_options, &cancelled);
  if (reply.code == ReplyCode::kDisconnected) return std::nullopt;
  if (reply.code != ReplyCode::kOk || reply.value > static_cast<uint64_t>(LockOutcome::kKilled))
    return Grant{LockOutcome::kDeadlock};
  const auto outcome = static_cast<LockOutcome>(reply.value);
  return Grant{outcome == LockOutcome::kKilled ? cancelled.value_or(outcome) : outcome,
               Lsn(reply.extra)};
}

Reply PeerRequests::AwaitLock(const ClientOwner& owner, ReplyWaiter& waiter,
                              const LockWaitOptions& wait_options,
                              std::optional<LockOutcome>* cancelled) {
  ++counters_.lock_waits;
  if (wait_options.waiter != nullptr) wait_options.waiter->BeforeWait();
  if (wait_options.waiting != nullptr)
    wait_options.waiting->store(wait_options.what, std::memory_order_relaxed);
  const uint64_t began_ns = clock_.MonotonicNanos();
  const absl::Cleanup record_end = [&] {
    if (wait_options.waiting != nullptr)
      wait_options.waiting->store(WaitFor::kNothing, std::memory_order_relaxed);
    if (wait_options.waited_us != nullptr)
      *wait_options.waited_us += (clock_.MonotonicNanos() - began_ns) / 1000;
  };
  const BlockingScope blocking;
  for (;;) {
    const std::optional<Reply> reply = waiter.Next(kReplyKillPollUs);
    if (reply && reply->code != ReplyCode::kWaiting) return *reply;
    const bool is_killed = IsRequestKilled(wait_options.killed);
    const bool is_late =
        (clock_.MonotonicNanos() - began_ns) / 1'000'000 >= wait_options.timeout_ms;
    if (*cancelled || (!is_killed && !is_late)) continue;
    *cancelled = is_killed ? LockOutcome::kKilled : LockOutcome::kTimeout;
    client_.Cancel(owner);
  }
}

void PeerRequests::Release(ClientOwner& owner) {
  ReplyWaiter waiter;
  if (!client_.Release(owner, link_.IsOwnThread() ? nullptr : waiter.callback())) return;
  if (waiter.Next(link_.is_remote() ? 0 : kBriefReplyWaitUs)) return;
  const BlockingScope blocking;
  waiter.Next(kReleaseWaitUs);
}

// ---- other requests ----

std::optional<Reply> PeerRequests::Call(absl::FunctionRef<bool(ReplyCallback)> send,
                                        const std::atomic<int>* killed) {
  while (link_.AwaitConnection(killed)) {
    ReplyWaiter waiter;
    const uint64_t began_ns = clock_.MonotonicNanos();
    if (!send(waiter.callback())) continue;
    Reply reply = Await(waiter, killed);
    CountRequest(began_ns);
    if (reply.code == ReplyCode::kOk) return reply;
    if (reply.code == ReplyCode::kDisconnected) continue;
    throw SqlError(ErrorCode::kUnknownError, "HY000",
                   "the writer that coordinates locks has reported an error: " + reply.text);
  }
  return std::nullopt;
}

std::optional<Reply> PeerRequests::Query(QueryMessage::Kind kind, uint64_t argument,
                                         const std::atomic<int>* killed) {
  const QueryMessage query{.kind = kind, .argument = argument};
  return Call([&](ReplyCallback done) { return client_.Query(query, std::move(done)); }, killed);
}

/// Only a request that takes or reads numbers is repeated. The others come from a statement whose
/// locks have ended with the connection, and could undo the work of a later statement.
std::optional<SequenceResult> PeerRequests::UseSequence(const SequenceRequest& request) {
  using Operation = SequenceRequest::Operation;
  const bool may_lower =
      request.operation == Operation::kLower || request.operation == Operation::kSet;
  bool is_stale = may_lower && !client_.connected();
  const auto send = [&](ReplyCallback done) {
    if (std::exchange(is_stale, may_lower)) throw MakeError(ErrorCode::kLockDeadlock);
    return client_.UseSequence(request, std::move(done));
  };
  const std::optional<Reply> reply = Call(send, /*killed=*/nullptr);
  if (!reply && is_stale) throw MakeError(ErrorCode::kLockDeadlock);
  return reply ? std::optional(SequenceResult{reply->value, reply->extra}) : std::nullopt;
}

/// A range stays valid when the coordinator changes, because ids are never issued twice.
std::optional<uint64_t> PeerRequests::NewStoredId() {
  MutexLock lock(ids_mutex_);
  if (next_id_ < ids_end_) return next_id_++;
  lock.Unlock();
  const std::optional<Reply> range = Query(QueryMessage::Kind::kIds, 0, /*killed=*/nullptr);
  if (!range) return std::nullopt;
  lock.Lock();
  next_id_ = range->value + 1;
  ids_end_ = range->value + QueryMessage::kIdsPerRange;
  return range->value;
}

}  // namespace sixfold::txn
