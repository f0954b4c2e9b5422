#include "storage/client/writer/commit_inbox.h"

#include <iterator>
#include <utility>

namespace sixfold::storage {

CommitInbox::Verdict CommitInbox::Put(PendingCommit& commit) {
  MutexLock lock(mutex_);
  if (closed_) return Verdict::kClosed;
  bytes_ += commit.bytes();
  queued_.push_back(std::move(commit));
  if (woken_ || !IsWakeUpDue()) return Verdict::kQueued;
  woken_ = true;
  return Verdict::kWake;
}

void CommitInbox::TakeInto(std::deque<PendingCommit>* to) {
  MutexLock lock(mutex_);
  to->insert(to->end(), std::make_move_iterator(queued_.begin()),
             std::make_move_iterator(queued_.end()));
  queued_.clear();
  bytes_ = 0;
  woken_ = false;
}

bool CommitInbox::WakeAt(size_t commits) {
  MutexLock lock(mutex_);
  wake_at_ = commits;
  if (woken_ || queued_.empty() || !IsWakeUpDue()) return false;
  woken_ = true;
  return true;
}

void CommitInbox::Close() {
  MutexLock lock(mutex_);
  closed_ = true;
}

}  // namespace sixfold::storage
