#include "storage/files/commit_waiters.h"

#include "core/base/check.h"

namespace sixfold::storage::files {

void CommitWaiters::OnSubmitted(size_t bytes) {
  MutexLock lock(mutex_);
  unapplied_.push_back({bytes});
  undecided_bytes_ += bytes;
  unapplied_bytes_ += bytes;
}

void CommitWaiters::OnDurable(uint64_t number, Lsn lsn) {
  MutexLock lock(mutex_);
  CHECK(number > durable_ && number <= submitted());
  Commit& commit = unapplied_[number - applied_ - 1];
  CHECK(!commit.lsn.has_value(), "commit {} became durable twice", number);
  commit.lsn = lsn;
  undecided_bytes_ -= commit.bytes;
  while (durable_ < submitted() && unapplied_[durable_ - applied_].lsn) ++durable_;
  AnswerWaiters();
}

size_t CommitWaiters::OnApplied(Lsn applied) {
  MutexLock lock(mutex_);
  size_t count = 0;
  for (; applied_ < durable_ && *unapplied_.front().lsn <= applied; ++applied_, ++count) {
    unapplied_bytes_ -= unapplied_.front().bytes;
    unapplied_.pop_front();
  }
  AnswerWaiters();
  return count;
}

void CommitWaiters::Fail(const Status& error) {
  MutexLock lock(mutex_);
  if (!std::exchange(failed_, true) && !closed_) on_failure_(error);
}

void CommitWaiters::Close() {
  MutexLock lock(mutex_);
  closed_ = true;
  AnswerWaiters();
}

void CommitWaiters::AwaitDurable(Done done) {
  MutexLock lock(mutex_);
  durable_waiters_.emplace_back(submitted(), std::move(done));
  AnswerWaiters();
}

void CommitWaiters::AwaitRoom(Done done) {
  MutexLock lock(mutex_);
  room_waiters_.push_back(std::move(done));
  AnswerWaiters();
}

void CommitWaiters::AnswerWaiters() {
  if (failed_ && !closed_) return;
  const Status result = closed_ ? Aborted("the files of the volume are closed") : OkStatus();
  while (!durable_waiters_.empty() && (closed_ || durable_waiters_.front().first <= durable_)) {
    durable_waiters_.front().second(result);
    durable_waiters_.pop_front();
  }
  const bool has_room =
      undecided_bytes_ <= limits_.undecided_bytes && unapplied_bytes_ <= limits_.unapplied_bytes;
  if (!has_room && !closed_) return;
  for (const Done& done : room_waiters_) done(result);
  room_waiters_.clear();
}

}  // namespace sixfold::storage::files
