#include "storage/files/commit_queue.h"

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage::files {
namespace {

constexpr int kTxnCounterBits = 40;  // See docs/internals/formats/keyspace.md.

Status CommitFailure(CommitOutcome outcome, VolumeWriter& writer) {
  if (writer.fenced()) return Aborted("another instance has become the writer");
  if (outcome == CommitOutcome::kUnknown)
    return Unavailable("fewer than 4 copies have confirmed a commit in time");
  if (const std::string disk = writer.RefusingFullDisk(); !disk.empty())
    return ResourceExhausted("the disk of {} is full; free some space there", disk);
  return Unavailable("fewer than 4 copies accept commits");
}

}  // namespace

CommitQueue::CommitQueue(VolumeReader& reader, VolumeWriter& writer, const CommitLimits& limits,
                         Done on_failure)
    : reader_(reader),
      writer_(writer),
      max_open_bytes_(limits.open_bytes),
      waiters_(std::make_shared<CommitWaiters>(limits, std::move(on_failure))) {}

void CommitQueue::Put(std::string key, std::string value) {
  Change& change = changes_[key];
  if (std::exchange(change.commit, open_number_) == open_number_) {
    open_bytes_ -= change.value.size();
  } else {
    open_bytes_ += key.size();
    open_keys_.push_back(std::move(key));
  }
  open_bytes_ += value.size();
  change.value = std::move(value);
}

const std::string* CommitQueue::Find(const std::string& key) const {
  const auto found = changes_.find(key);
  return found == changes_.end() ? nullptr : &found->second.value;
}

CommitRequest CommitQueue::OpenRequest() const {
  CHECK_LT(open_number_, uint64_t{1} << kTxnCounterBits);
  CommitRequest request{.txn = TxnId(writer_.epoch().value() << kTxnCounterBits | open_number_),
                        .chain = chain_,
                        .depends_on_chain = true};
  request.mutations.reserve(open_keys_.size());
  for (const std::string& key : open_keys_) {
    const std::string& value = changes_.at(key).value;
    request.mutations.push_back(
        {value.empty() ? MutationKind::kDelete : MutationKind::kPut, key, value});
  }
  return request;
}

void CommitQueue::Submit() {
  if (open_keys_.empty()) return;
  waiters_->OnSubmitted(std::exchange(open_bytes_, 0));
  writer_.Commit(OpenRequest(), [waiters = waiters_, &writer = writer_, number = open_number_](
                                    CommitOutcome outcome, Lsn lsn) {
    if (outcome == CommitOutcome::kDurable) return waiters->OnDurable(number, lsn);
    waiters->Fail(CommitFailure(outcome, writer));
  });
  submitted_keys_.push_back(std::exchange(open_keys_, {}));
  ++open_number_;
  EvictApplied();
}

void CommitQueue::EvictApplied() {
  if (submitted_keys_.empty()) return;
  const Lsn applied = SIM_BROKEN(kUnappliedRowsEvicted) ? kMaxLsn : reader_.Progress().applied;
  for (size_t count = waiters_->OnApplied(applied); count > 0; --count) {
    const uint64_t number = open_number_ - submitted_keys_.size();
    for (const std::string& key : submitted_keys_.front()) {
      const auto change = changes_.find(key);
      CHECK(change != changes_.end() && change->second.commit >= number);
      if (change->second.commit == number) changes_.erase(change);
    }
    submitted_keys_.pop_front();
  }
}

}  // namespace sixfold::storage::files
