#include "core/instance/frozen_reader.h"

#include <utility>

#include "core/base/log.h"
#include "storage/client/volume_fault.h"

namespace sixfold::instance {

namespace {

constexpr uint64_t kAllPercentMillis = 100'000;

}  // namespace

FrozenReader::FrozenReader(std::unique_ptr<storage::VolumeReader> reader,
                           const std::string& instance, const Clock& clock, Random& random)
    : reader_(std::move(reader)),
      instance_(storage::InstanceHash(instance)),
      clock_(clock),
      random_(random) {}

/// Returns true if a simulated failure is in progress and applies to this reader.
bool FrozenReader::IsFailureActive(const storage::VolumeProgress& progress) const {
  if (is_writer_.load() || progress.fault_until_ns <= clock_.MonotonicNanos()) return false;
  return progress.fault_reader == 0 || progress.fault_reader == instance_;
}

storage::VolumeProgress FrozenReader::Progress() const {
  const storage::VolumeProgress now = reader_->Progress();
  if (now.fault_until_ns == 0) [[likely]]
    return now;
  if (IsFailureActive(now)) return FrozenProgress(now);
  if (frozen_.load()) {
    MutexLock lock(mutex_);
    frozen_.store(false);
    frozen_at_.reset();
    held_.reset();
    log::Info("simulated failure of this reader has ended");
  }
  return now;
}

storage::VolumeProgress FrozenReader::FrozenProgress(const storage::VolumeProgress& now) const {
  MutexLock lock(mutex_);
  if (!frozen_.exchange(true))
    log::Warning("simulated failure of this reader: its view of the volume is frozen");
  const bool advanced = last_seen_lsn_ < now.durable;
  last_seen_lsn_ = now.durable;
  const bool missed = random_.Uniform(kAllPercentMillis) < now.fault_percent_millis;
  if (!frozen_at_.has_value() || (advanced && !missed)) {
    // If the snapshot cannot be retained, report the current progress instead of freezing.
    auto held = reader_->Hold(now.durable, ConnectionId(0));
    if (!held.ok()) return now;
    held_ = std::move(*held);
    frozen_at_ = now;
  }
  return *frozen_at_;
}

}  // namespace sixfold::instance
