#include "core/publisher/channel_thread.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <thread>

#include "core/base/log.h"

namespace sixfold::publisher {
namespace {

constexpr uint64_t kFirstRetryDelayMs = 250;
constexpr uint64_t kMaxRetryDelayMs = 30'000;

/// Discards the success of the previous process, which may have had another destination.
control::ChannelStatus InitialStatus(control::ChannelStatus previous) {
  if (previous.state != "failing") previous.state = "starting";
  return previous;
}

}  // namespace

struct ChannelThread::Thread : std::thread {
  using std::thread::thread;
};

ChannelThread::ChannelThread(const ChannelContext& context, std::unique_ptr<Channel> channel,
                             Cursor cursor, control::ChannelStatus status, uint64_t interval_ms)
    : context_(context),
      channel_(std::move(channel)),
      cursor_(std::move(cursor)),
      interval_ms_(interval_ms),
      status_(InitialStatus(std::move(status))),
      thread_(std::make_unique<Thread>([this] { Run(); })) {}

ChannelThread::~ChannelThread() { Join(); }

void ChannelThread::Join() {
  BeginStop();
  if (thread_->joinable()) thread_->join();
}

void ChannelThread::BeginStop() {
  MutexLock lock(mutex_);
  stopping_ = true;
  stop_requested_.NotifyAll();
}

bool ChannelThread::stopping() const {
  MutexLock lock(mutex_);
  return stopping_;
}

control::ChannelStatus ChannelThread::status() const {
  MutexLock lock(mutex_);
  return status_;
}

void ChannelThread::Run() {
  Round round{.backlog = status().backlog};
  if (cursor_.was_corrupt())
    round.gaps.push_back(
        "the channel's cursor was corrupt, so data that was not yet sent is missing");
  uint64_t retry_delay_ms = 0;
  while (!context_.limits.cancelled()) {
    const bool last = stopping();
    const Status outcome = RunRound(&round);
    Record(round, outcome);
    const bool more = outcome.ok() && round.more;
    if (last && !more) return;
    round = Round{.backlog = round.backlog};
    retry_delay_ms =
        outcome.ok() ? 0 : std::clamp(2 * retry_delay_ms, kFirstRetryDelayMs, kMaxRetryDelayMs);
    const uint64_t delay_ms = outcome.ok() ? interval_ms_ : retry_delay_ms;
    MutexLock lock(mutex_);
    if (!more && !stopping_)
      stop_requested_.WaitFor(mutex_, static_cast<int64_t>(delay_ms) * 1'000);
  }
}

Status ChannelThread::RunRound(Round* round) {
  // The start of a new channel must be durable before a call can block.
  Status outcome = cursor_.Save();
  try {
    outcome.Update(channel_->Publish(cursor_, round));
  } catch (const nlohmann::json::exception& error) {
    outcome.Update(Internal("sixfoldd sent a malformed response: {}", error.what()));
  }
  outcome.Update(cursor_.Save());
  return outcome;
}

void ChannelThread::Record(const Round& round, const Status& outcome) {
  const int64_t now_us = context_.clock.WallMicros();
  MutexLock lock(mutex_);
  status_.backlog = round.backlog;
  status_.published += round.published;
  if (round.published != 0) status_.last_success_us = now_us;
  for (const std::string& gap : round.gaps) {
    log::Warning("{}: {}", status_.name, gap);
    ++status_.gaps;
    status_.last_gap = gap;
  }
  has_published_ |= round.published != 0;
  const bool was_failing = status_.state == "failing";
  if (outcome.ok()) {
    if (was_failing) log::Info("{}: publishing has resumed", status_.name);
    status_.state = has_published_ ? "ok" : "idle";
  } else if (!stopping_) {  // A stop cancels calls, and sixfoldd may already be gone.
    if (!was_failing)
      log::Warning("{}: cannot publish, and will retry: {}", status_.name, MessageOf(outcome));
    status_.state = "failing";
    status_.last_error = MessageOf(outcome);
    status_.last_error_us = now_us;
  }
}

}  // namespace sixfold::publisher
