#include "storage/node/apply/apply_monitor.h"

#include <algorithm>
#include <utility>

#include "core/base/log.h"

namespace sixfold::storage {
namespace {

constexpr uint64_t kApplyErrorLogIntervalNs = 10'000'000'000;

}  // namespace

uint64_t ApplyStatus::FailoverStallMs() const {
  constexpr uint64_t kLagPerStall = 10;
  return std::max(backpressure_ms > 0 ? 0 : stalled_ms, lag_ms / kLagPerStall);
}

void ApplyMonitor::RecordWriter(Lsn vdl, uint64_t sent_ns) {
  const uint64_t now_ns = clock_.MonotonicNanos();
  unmeasured_sent_ns_ = std::min(sent_ns, now_ns);
  lag_.RecordDurable(vdl, sent_ns != 0 ? unmeasured_sent_ns_ : now_ns);
}

void ApplyMonitor::RecordAttempt(const StatusOr<bool>& more) {
  error_ = more.status();
  if (more.ok()) {
    if (*more) progress_ns_ = clock_.MonotonicNanos();
    return;
  }
  const uint64_t now_ns = clock_.MonotonicNanos();
  if (now_ns < next_log_ns_) {
    ++unlogged_errors_;
    return;
  }
  next_log_ns_ = now_ns + kApplyErrorLogIntervalNs;
  const uint64_t unlogged = std::exchange(unlogged_errors_, 0);
  log::Error(
      "cannot apply durable log: {}; readers in this AZ fall behind until a retry succeeds{}",
      ToString(error_),
      unlogged == 0 ? "" : fmt::format(" ({} more since the last message)", unlogged));
}

uint64_t ApplyMonitor::Update(Lsn applied, bool backpressure) {
  const uint64_t now_ns = clock_.MonotonicNanos();
  if (applied > applied_) progress_ns_ = now_ns;
  applied_ = applied;
  if (!backpressure) {
    backpressure_since_ns_.reset();
  } else if (!backpressure_since_ns_.has_value()) {
    backpressure_since_ns_ = now_ns;
  }
  lag_.RecordReached(applied, now_ns);
  if (lag_.behind()) return lag_.LagNanos(now_ns) / 1000;
  if (unmeasured_sent_ns_ != 0) latency_ns_ = now_ns - std::exchange(unmeasured_sent_ns_, 0);
  return latency_ns_ / 1000;
}

ApplyStatus ApplyMonitor::status() const {
  constexpr uint64_t kNanosPerMilli = 1'000'000;
  const uint64_t now_ns = clock_.MonotonicNanos();
  const uint64_t lag_ns = lag_.LagNanos(now_ns);
  return {.lag_ms = lag_ns / kNanosPerMilli,
          .stalled_ms = std::min(lag_ns, now_ns - progress_ns_) / kNanosPerMilli,
          .backpressure_ms = (now_ns - backpressure_since_ns_.value_or(now_ns)) / kNanosPerMilli,
          .error = lag_.behind() ? std::string(MessageOf(error_)) : ""};
}

}  // namespace sixfold::storage
