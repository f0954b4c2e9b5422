#include "test/sim/writers/counter_client.h"

#include <algorithm>

#include "core/engine/txn/freshness.h"
#include "core/engine/txn/multi_writer/commit_encoding.h"

namespace sixfold::sim {
namespace {

using txn::LockMode;
using txn::ReplyCode;

constexpr std::string_view kCounterTableLock{"\0\1counters", 10};

}  // namespace

void CounterClient::Step(bool may_begin) {
  if (process_.world().now_ns() < due_ns_) return;
  if (is_waiting_) {
    due_ns_ = UINT64_MAX;
    if (steps_.front().kind == Kind::kLock) locks_.Cancel(*owner_);
    return;
  }
  if (idle() && may_begin) Begin();
  for (bool continues = true; continues && !idle();) {
    const Action action = steps_.front();
    continues = action.kind == Kind::kLock       ? Lock(action)
                : action.kind == Kind::kSnapshot ? RequestSnapshot()
                : action.kind == Kind::kRead     ? Read()
                                                 : Commit();
  }
}

void CounterClient::Begin() {
  constexpr size_t kCounters = CounterModel::kCounters;
  owner_ = std::make_shared<txn::ClientOwner>();
  required_ = Lsn();
  expected_ = {};
  counters_.clear();
  const uint64_t kind = process_.random().Uniform(12);
  if (kind == 0) {
    for (size_t counter = 0; counter < kCounters; ++counter) counters_.push_back(counter);
    steps_ = {{Kind::kLock, std::string(kCounterTableLock), LockMode::kExclusive},
              {Kind::kSnapshot}};
  } else if (kind == 1) {
    steps_ = {{Kind::kSnapshot}};
  } else {
    const size_t first = process_.random().Uniform(kCounters);
    counters_ = {first, (first + 1 + process_.random().Uniform(kCounters - 1)) % kCounters};
    steps_ = {{Kind::kLock, std::string(kCounterTableLock), LockMode::kIntendExclusive}};
    for (const size_t counter : counters_)
      steps_.push_back({Kind::kLock, CounterModel::CounterKey(counter), LockMode::kExclusive});
  }
  steps_.push_back({Kind::kRead});
  if (!counters_.empty()) steps_.push_back({Kind::kCommit});
}

bool CounterClient::Lock(const Action& action) {
  const txn::LockRequest request = *txn::RecordLockRequest(action.key, action.mode);
  if (const auto outcome = locks_.AcquireLocally(owner_, request)) {
    Continue(txn::Holds(*outcome), Lsn());
    return true;
  }
  is_waiting_ = locks_.Acquire(owner_, {.lock = request}, [this](const txn::Reply& reply) {
    if (reply.code == ReplyCode::kWaiting) return;
    const auto outcome = static_cast<txn::LockOutcome>(reply.value);
    Continue(reply.code == ReplyCode::kOk && txn::Holds(outcome), Lsn(reply.extra));
  });
  if (is_waiting_) due_ns_ = process_.world().now_ns() + process_.random().Uniform(300 * kMs);
  return false;
}

bool CounterClient::RequestSnapshot() {
  expected_ = model_.acknowledged();
  is_waiting_ = locks_.Query({}, [this](const txn::Reply& reply) {
    Continue(reply.code == ReplyCode::kOk, reply.state.snapshot);
  });
  return false;
}

void CounterClient::Continue(bool succeeded, Lsn required) {
  is_waiting_ = false;
  due_ns_ = 0;
  required_ = std::max(required_, required);
  if (succeeded) {
    steps_.pop_front();
  } else {
    End();
  }
}

bool CounterClient::Read() {
  const Lsn applied = reader_.Progress().applied;
  if (applied < required_) return false;
  const auto view = reader_.OpenView(applied);
  if (!view.ok()) return false;
  const auto values = CounterModel::ReadCounters(**view);
  if (!values.ok()) return false;
  read_ = *values;
  model_.CheckSnapshot(expected_, read_);
  steps_.pop_front();
  if (idle()) End();
  const uint64_t longest_ns = process_.random().Uniform(20) == 0 ? 100 * kMs : 4 * kMs;
  due_ns_ = process_.world().now_ns() + process_.random().Uniform(longest_ns);
  return false;
}

bool CounterClient::Commit() {
  if (locks_.IsLost(*owner_)) End();
  if (idle() || !locks_.connected()) return false;
  const uint64_t transaction = model_.BeginCommit(counters_, read_);
  std::string changes = EncodeChanges(transaction);
  is_waiting_ = locks_.Commit(owner_, &changes, [this, transaction](const txn::Reply& reply) {
    process_.world().Trace(fmt::format("{}: transaction {} ends with code {}", process_.name(),
                                       transaction, static_cast<int>(reply.code)));
    if (reply.code != ReplyCode::kUnknown)
      model_.EndCommit(transaction, reply.code == ReplyCode::kOk);
    commits_ += reply.code == ReplyCode::kOk ? 1 : 0;
    End();
  });
  CHECK(is_waiting_);
  return false;
}

std::string CounterClient::EncodeChanges(uint64_t transaction) const {
  std::map<std::string, std::string> rows{{CounterModel::TransactionKey(transaction), "row"}};
  for (const size_t counter : counters_)
    PutVarint(&rows[CounterModel::CounterKey(counter)], read_[counter] + 1);
  storage::CommitRequest request;
  txn::TransactionCore core(TxnId(1), static_cast<txn::LockOwner*>(nullptr));
  for (const auto& [key, value] : rows) {
    request.mutations.push_back({storage::MutationKind::kPut, key, value});
    core.slots.push_back(txn::Freshness::SlotOf(key));
  }
  return txn::EncodeCommit(request, rows.size(), core);
}

void CounterClient::End() {
  locks_.Release(*owner_, nullptr);
  steps_.clear();
  is_waiting_ = false;
  due_ns_ = process_.world().now_ns() + process_.random().Uniform(40 * kMs);
}

}  // namespace sixfold::sim
