#include "core/base/runtime/blocking_calls.h"

#include <algorithm>
#include <utility>

#include "core/base/mutex.h"
#include "core/base/runtime/blocking_call.h"

namespace sixfold {

/// Carries the end of a call to the loop. The threads share it, because they can outlive both the
/// owner and the loop.
struct BlockingCalls::Mailbox : std::enable_shared_from_this<Mailbox> {
  void Post(uint64_t id, const Status& returned) {
    MutexLock lock(mutex);
    if (owner == nullptr) return;
    owner->loop_.Post([self = shared_from_this(), id, returned] {
      if (BlockingCalls* const calls = self->Owner()) calls->Finish(id, returned);
    });
  }
  BlockingCalls* Owner() {
    MutexLock lock(mutex);
    return owner;
  }
  void SetOwner(BlockingCalls* calls) {
    MutexLock lock(mutex);
    owner = calls;
  }

  Mutex mutex;
  BlockingCalls* owner ABSL_GUARDED_BY(mutex) = nullptr;
};

BlockingCalls::BlockingCalls(TaskLoop& loop) : loop_(loop), mailbox_(std::make_shared<Mailbox>()) {
  mailbox_->SetOwner(this);
}

BlockingCalls::~BlockingCalls() { mailbox_->SetOwner(nullptr); }

void BlockingCalls::Start(std::string what, uint64_t timeout_ms, std::function<void()> function,
                          std::function<void(const Status&)> done) {
  const uint64_t id = next_id_++;
  Call& call = calls_[id] = {std::move(what), std::move(done), {}};
  if (const Status allowed = CheckCanStart(call.what); !allowed.ok())
    return mailbox_->Post(id, allowed);
  BlockingCall().Start([id, mailbox = mailbox_, function = std::move(function)] {
    function();
    mailbox->Post(id, OkStatus());
    return OkStatus();
  });
  if (timeout_ms == kNoTimeout) return;
  call.timeout = loop_.After(timeout_ms * 1000, [&call, timeout_ms] {
    const Status late = DeadlineExceeded("{} did not finish within {} ms", call.what, timeout_ms);
    std::exchange(call.done, nullptr)(late);
  });
}

Status BlockingCalls::CheckCanStart(const std::string& what) const {
  const auto is_overdue = [](const auto& entry) { return entry.second.done == nullptr; };
  if (std::cmp_less(std::ranges::count_if(calls_, is_overdue), kMaxOverdue)) return OkStatus();
  return ResourceExhausted("{} was not started, because too many calls hang; the oldest is {}",
                           what, std::ranges::find_if(calls_, is_overdue)->second.what);
}

void BlockingCalls::Finish(uint64_t id, const Status& returned) {
  const auto done = std::move(calls_.extract(id).mapped().done);
  if (done) done(returned);
}

}  // namespace sixfold
