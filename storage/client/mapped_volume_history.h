// Implements VolumeHistory on the AZs of this host. It keeps no state of its own.
#pragma once

#include <memory>

#include "storage/client/volume_history.h"

namespace sixfold::storage {

class MappedVolumeReader;

/// The reader must outlive this object. Thread-safe.
class MappedVolumeHistory final : public VolumeHistory {
 public:
  /// Reads only the AZ named `pinned_az`, unless that is empty.
  explicit MappedVolumeHistory(MappedVolumeReader& reader, std::string pinned_az = "")
      : reader_(reader), pinned_az_(std::move(pinned_az)) {}

  StatusOr<CommitPoint> Earliest(Lsn now) override;
  StatusOr<Lsn> LsnAt(int64_t time_us, Lsn now) override;
  StatusOr<std::unique_ptr<ReadView>> OpenPastView(Lsn lsn) override;
  Status VisitChangedKeys(Lsn since, Lsn now, std::string_view begin, std::string_view end,
                          const KeyVisitor& visit) override;
  StatusOr<uint64_t> Bytes() override;

 private:
  MappedVolumeReader& reader_;
  const std::string pinned_az_;
};

}  // namespace sixfold::storage
