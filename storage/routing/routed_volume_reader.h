// Implements VolumeReader for a process on the host of an AZ's first node. It reads the ranges that
// the storage nodes of this host hold through memory maps, and all others through read servers. It
// notices by itself when nodes are added and removed. See storage/routing/README.md.
//
// The progress and the catalog always come from the first nodes. Thread-safe. Each ReadView must be
// used by one thread at a time.
#pragma once

#include <memory>

#include "storage/routing/node_routes.h"
#include "storage/routing/routed_history.h"

namespace sixfold::storage {

class RoutedVolumeReader final : public VolumeReader {
 public:
  /// `firsts` reads from the first nodes of this host. `clock` must outlive the reader.
  RoutedVolumeReader(std::unique_ptr<MappedVolumeReader> firsts, const Clock& clock,
                     RoutingOptions options)
      : firsts_(std::move(firsts)), clock_(clock), routes_(*firsts_, clock, std::move(options)) {}

  VolumeProgress Progress() const override;
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override {
    return firsts_->WaitApplied(lsn, timeout_us);
  }
  StatusOr<std::unique_ptr<ReadView>> OpenView(Lsn lsn) override;
  /// Returns the sum over the nodes of one AZ.
  StatusOr<VolumeSize> Size() override;
  StatusOr<std::unique_ptr<SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override;
  VolumeHistory* history() override { return &history_; }

 private:
  const std::unique_ptr<MappedVolumeReader> firsts_;
  const Clock& clock_;
  mutable NodeRoutes routes_;
  RoutedHistory history_{*firsts_, routes_, clock_};
};

}  // namespace sixfold::storage
