#include "core/engine/txn/multi_writer/lock_client.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::txn {
namespace {

constexpr uint64_t kCommitLookupPollMs = 2;
/// Before the welcome, silence is a failure sooner. The address may be that of a paused process
/// that has already been replaced, and no locks are at stake.
constexpr uint64_t kGreetingSilenceMs = 3 * kLockHeartbeatMs;

void RunCompletions(const Completions& completions) {
  for (const Completion& completion : completions) completion.callback(completion.reply);
}

}  // namespace

LockClient::LockClient(storage::VolumeReader& reader, const Clock& clock,
                       const MultiWriterOptions& options, MultiWriterCounters& counters,
                       StateObserver observer)
    : reader_(reader),
      clock_(clock),
      instance_(options.instance),
      silence_ms_(options.timeouts.coordinator_silence_ms),
      counters_(counters),
      observer_(std::move(observer)),
      commits_(reader, options.instance, options.timeouts.commit_lookup_ms) {}

// ---- the connection ----

void LockClient::Connect(std::shared_ptr<MessageSink> sink) {
  MutexLock lock(mutex_);
  CHECK(connection_.sink == nullptr);
  connection_ = {.sink = std::move(sink), .received_ms = clock_.MonotonicMillis()};
  AppendMessage(&out_, HelloMessage{.instance = instance_});
  Flush();
}

void LockClient::Flush(std::string tail) {
  if (out_.empty()) return;
  connection_.sent_ms = clock_.MonotonicMillis();
  connection_.sink->Send(std::exchange(out_, {}), std::move(tail));
}

Status LockClient::Receive(std::string_view bytes) {
  Completions completions;
  MutexLock lock(mutex_);
  if (connection_.sink == nullptr) return Aborted("the connection has been closed");
  connection_.received_ms = clock_.MonotonicMillis();
  Status status =
      connection_.frames.Receive(bytes, [&](MessageType type, ByteReader* body) -> Status {
        mutex_.AssertHeld();
        if (type != MessageType::kReply)
          return InvalidArgument("the message type {} is unknown", static_cast<int>(type));
        ASSIGN_OR_RETURN(const Reply reply, DecodeMessage<Reply>(body));
        return Handle(reply, &completions);
      });
  Flush();
  lock.Unlock();
  RunCompletions(completions);
  return status;
}

Status LockClient::Handle(const Reply& reply, Completions* completions) {
  if (reply.code == ReplyCode::kFailed && reply.call == 0)
    return FailedPrecondition("{}", reply.text);
  if (reply.code == ReplyCode::kWelcome) RETURN_IF_ERROR(HandleWelcome(reply));
  if (connection_.number == 0) return OkStatus();  // Only heartbeats precede the welcome.
  observer_(reply.state);
  const bool had_strong_locks = has_strong_locks_.exchange(reply.state.has_strong_locks);
  if (reply.state.has_strong_locks && !had_strong_locks && !SIM_BROKEN(kWeakLocksKept))
    owners_.TransferAll(&out_);
  connected_.store(true, std::memory_order_release);
  if (reply.code == ReplyCode::kAnnouncement) AppendMessage(&out_, AcknowledgeMessage{reply.value});
  return reply.code < ReplyCode::kWaiting ? OkStatus() : HandleAnswer(reply, completions);
}

Status LockClient::HandleWelcome(const Reply& welcome) {
  if (connection_.number != 0 || welcome.value == 0)
    return InvalidArgument("the coordinator has sent an invalid welcome");
  if (Epoch(welcome.extra) < epoch_) {
    return FailedPrecondition("the coordinator of epoch {} has been replaced by that of epoch {}",
                              welcome.extra, epoch_);
  }
  epoch_ = Epoch(welcome.extra);
  connection_.number = welcome.value;
  commits_.DecidedAt(welcome.state.snapshot);
  ++counters_.connections;
  return OkStatus();
}

Status LockClient::HandleAnswer(const Reply& reply, Completions* completions) {
  const auto found = connection_.calls.find(reply.call);
  if (found == connection_.calls.end()) {
    if (reply.code != ReplyCode::kWaiting && commits_.End(reply, completions)) return OkStatus();
    return InvalidArgument("the coordinator has answered the unknown call {}", reply.call);
  }
  Call& call = found->second;
  if (reply.code == ReplyCode::kWaiting) {
    completions->push_back({call.done, reply});
    return OkStatus();
  }
  if (call.owner != nullptr && reply.code == ReplyCode::kOk &&
      txn::Holds(static_cast<LockOutcome>(reply.value))) {
    call.owner->RecordGrant(std::move(call.key), call.mode);
  }
  completions->push_back({std::move(call.done), reply});
  connection_.calls.erase(found);
  return OkStatus();
}

Status LockClient::Poll() {
  const uint64_t now_ms = clock_.MonotonicMillis();
  LookUpCommits(now_ms);
  MutexLock lock(mutex_);
  if (connection_.sink == nullptr) return OkStatus();
  if (now_ms >= connection_.sent_ms + kLockHeartbeatMs) AppendMessage(&out_, QueryMessage());
  Flush();
  return CheckCoordinator(now_ms);
}

Status LockClient::CheckCoordinator(uint64_t now_ms) const {
  const uint64_t silence_ms = connected() ? silence_ms_ : kGreetingSilenceMs;
  if (now_ms >= connection_.received_ms + silence_ms)
    return DeadlineExceeded("the coordinator has been silent for {} ms", silence_ms);
  if (connected() && reader_.Progress().epoch > epoch_)
    return Unavailable("another instance has replaced the coordinator of epoch {}", epoch_);
  return OkStatus();
}

bool LockClient::has_commits_in_doubt() const {
  MutexLock lock(mutex_);
  return commits_.has_doubts();
}

uint64_t LockClient::poll_interval_ms() const {
  return has_commits_in_doubt() ? kCommitLookupPollMs : kLockHeartbeatMs / 2;
}

void LockClient::LookUpCommits(uint64_t now_ms) {
  Completions completions;
  MutexLock lock(mutex_);
  commits_.LookUp(now_ms, &completions);
  lock.Unlock();
  RunCompletions(completions);
}

void LockClient::Disconnect() {
  MutexLock lock(mutex_);
  if (connection_.sink == nullptr) return;
  const Connection ended = std::exchange(connection_, {});
  connected_.store(false, std::memory_order_release);
  ended.sink->Close();
  has_strong_locks_.store(false, std::memory_order_release);
  counters_.lost_transactions += owners_.LoseAll();
  counters_.commits_looked_up += commits_.ConnectionEnded(clock_.MonotonicMillis());
  lock.Unlock();
  for (const auto& [number, call] : ended.calls) call.done({.code = ReplyCode::kDisconnected});
}

void LockClient::EpochOpened(Lsn durable) {
  MutexLock lock(mutex_);
  commits_.DecidedAt(durable);
  lock.Unlock();
  LookUpCommits(clock_.MonotonicMillis());
}

void LockClient::AbandonCommits() { LookUpCommits(UINT64_MAX); }

uint64_t LockClient::AddCall(Call call) {
  connection_.calls.emplace_hint(connection_.calls.end(), ++last_call_, std::move(call));
  return last_call_;
}

// ---- locks ----

std::optional<LockOutcome> LockClient::AcquireLocally(const Owner& owner,
                                                      const LockRequest& request) {
  MutexLock lock(mutex_);
  if (owner->IsLost()) return LockOutcome::kDeadlock;
  if (!connected() || request.kind != LockRequest::Kind::kRecord) return std::nullopt;
  if (owner->Holds(request.key, request.mode)) return LockOutcome::kAlreadyHeld;
  if (has_strong_locks() || !IsWeakLock(request)) return std::nullopt;
  owners_.Activate(owner, request.mode);
  owner->unsent.emplace_back(request.key, request.mode);
  return LockOutcome::kGranted;
}

bool LockClient::Acquire(const Owner& owner, AcquireMessage request, ReplyCallback done) {
  const LockRequest& wanted = request.lock;
  Call call{std::move(done)};
  if (wanted.kind == LockRequest::Kind::kRecord || wanted.kind == LockRequest::Kind::kInsert)
    call = {std::move(call.done), owner, std::string(wanted.key), wanted.mode};
  MutexLock lock(mutex_);
  if (!connected() || owner->IsLost()) return false;
  owners_.Activate(owner, wanted.mode);
  owners_.Open(*owner, &out_);
  request.owner = owner->number;
  request.call = AddCall(std::move(call));
  AppendMessage(&out_, request);
  Flush();
  return true;
}

void LockClient::Cancel(const ClientOwner& owner) {
  MutexLock lock(mutex_);
  if (owner.is_open) AppendMessage(&out_, CancelMessage{owner.number});
  Flush();
}

void LockClient::Lower(ClientOwner& owner, std::string_view key, std::optional<LockMode> mode) {
  MutexLock lock(mutex_);
  owners_.Lower(owner, key, mode, &out_);
  Flush();
}

bool LockClient::Release(ClientOwner& owner, ReplyCallback done) {
  MutexLock lock(mutex_);
  const bool is_answered = owner.is_open && owner.needs_locks && done != nullptr;
  if (owner.is_open)
    AppendMessage(&out_,
                  ReleaseMessage{is_answered ? AddCall({std::move(done)}) : 0, owner.number});
  owners_.End(owner);
  Flush();
  return is_answered;
}

bool LockClient::Holds(const ClientOwner& owner, std::string_view key, LockMode mode) const {
  MutexLock lock(mutex_);
  return owner.Holds(key, mode);
}

bool LockClient::IsLost(const ClientOwner& owner) const {
  MutexLock lock(mutex_);
  return owner.IsLost();
}

bool LockClient::NeedsLocks(const ClientOwner& owner) const {
  MutexLock lock(mutex_);
  return owner.needs_locks;
}

uint64_t LockClient::NumberOf(const ClientOwner& owner) const {
  MutexLock lock(mutex_);
  return owner.number;
}

std::map<uint64_t, OwnerIdentity> LockClient::ReportAllLocks() {
  MutexLock lock(mutex_);
  if (connected()) owners_.TransferAll(&out_);
  Flush();
  return owners_.Identities();
}

// ---- other requests ----

bool LockClient::Query(QueryMessage query, ReplyCallback done) {
  MutexLock lock(mutex_);
  if (!connected()) return false;
  query.call = done == nullptr ? 0 : AddCall({std::move(done)});
  AppendMessage(&out_, query);
  Flush();
  return true;
}

bool LockClient::UseSequence(const SequenceRequest& request, ReplyCallback done) {
  MutexLock lock(mutex_);
  if (!connected()) return false;
  AppendMessage(&out_, SequenceMessage{AddCall({std::move(done)}), request});
  Flush();
  return true;
}

bool LockClient::Commit(const Owner& owner, std::string* changes, ReplyCallback done) {
  MutexLock lock(mutex_);
  if (!connected() || owner->IsLost()) return false;
  owners_.Activate(owner, LockMode::kExclusive);
  owners_.Transfer(*owner, &out_);
  const uint64_t call = ++last_call_;
  const uint32_t slot = commits_.Add({connection_.number, call}, std::move(done));
  AppendMessage(&out_, CommitMessage{call, owner->number, slot}, changes->size());
  owners_.End(*owner);
  Flush(std::move(*changes));
  ++counters_.commits_sent;
  return true;
}

}  // namespace sixfold::txn
