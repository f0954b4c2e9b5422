// StandingReader: a VolumeReader whose view of the volume stands still while a simulated failure of
// this reader lasts (ALTER SYSTEM SIMULATE … READ REPLICA FAILURE), as if the writer's news did not
// reach it: statements see what was there when it began, and the lag grows. Where some of the news
// is to get through, each that is new is taken or missed by chance. When it is over the view is
// that of the AZ again. The writer's own view never stands.
//
// What it stands at is registered as a snapshot, so that it stays readable. Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/base/random.h"
#include "storage/client/volume.h"

namespace sixfold::server {

class StandingReader final : public storage::VolumeReader {
 public:
  StandingReader(std::unique_ptr<storage::VolumeReader> reader, const std::string& instance,
                 const Clock& clock, Random& random);

  storage::VolumeProgress Progress() const override;
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override {
    return reader_->WaitApplied(lsn, timeout_us);
  }
  StatusOr<std::unique_ptr<storage::ReadView>> OpenView(Lsn lsn) override {
    return reader_->OpenView(lsn);
  }
  StatusOr<storage::VolumeSize> Size() override { return reader_->Size(); }
  StatusOr<std::unique_ptr<storage::SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override {
    return reader_->Hold(lsn, owner);
  }
  /// It belongs to the writer now.
  void BecomeWriter() { of_writer_.store(true); }

 private:
  bool IsFor(const storage::VolumeProgress& progress) const;
  storage::VolumeProgress Stand(const storage::VolumeProgress& now) const;

  std::unique_ptr<storage::VolumeReader> reader_;
  const uint64_t instance_;
  const Clock& clock_;
  Random& random_;
  std::atomic<bool> of_writer_{false};
  mutable std::atomic<bool> stands_{false};
  mutable Mutex mutex_;
  mutable std::optional<storage::VolumeProgress> stood_at_ ABSL_GUARDED_BY(mutex_);
  mutable Lsn looked_at_ ABSL_GUARDED_BY(mutex_);
  mutable std::unique_ptr<storage::SnapshotHold> held_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::server
