#include "storage/client/writer/commit_inbox.h"

#include <iterator>
#include <utility>

namespace sixfold::storage {

CommitInbox::Verdict CommitInbox::Put(PendingCommit& commit) {
  MutexLock lock(mutex_);
  if (closed_) return Verdict::kClosed;
  bytes_ += commit.bytes();
  has_urgent_ |= commit.delayed_until_us == 0;
  queued_.push_back(std::move(commit));
  return ClaimWakeUp() ? Verdict::kWake : Verdict::kQueued;
}

void CommitInbox::TakeInto(std::deque<PendingCommit>* to) {
  MutexLock lock(mutex_);
  to->insert(to->end(), std::make_move_iterator(queued_.begin()),
             std::make_move_iterator(queued_.end()));
  queued_.clear();
  bytes_ = 0;
  has_urgent_ = false;
  woken_ = false;
}

bool CommitInbox::WakeAt(size_t commits) {
  MutexLock lock(mutex_);
  wake_at_ = commits;
  wakes_if_urgent_ = false;
  return ClaimWakeUp();
}

bool CommitInbox::WakeAtUrgentCommit() {
  MutexLock lock(mutex_);
  wake_at_ = SIZE_MAX;
  wakes_if_urgent_ = true;
  return ClaimWakeUp();
}

bool CommitInbox::ClaimWakeUp() {
  if (woken_ || queued_.empty()) return false;
  woken_ = queued_.size() >= wake_at_ || bytes_ >= full_bytes_ || (wakes_if_urgent_ && has_urgent_);
  return woken_;
}

void CommitInbox::Close() {
  MutexLock lock(mutex_);
  closed_ = true;
}

}  // namespace sixfold::storage
