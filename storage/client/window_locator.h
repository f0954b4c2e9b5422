// Finds out where the backtrack window begins, and which AZ of this host can read it.
//
// The logged floor is the same everywhere. A copy whose rows were repaired, however, has lost the
// history before the repair, and can read only the part of the window after it.
//
// Local rows are read at their newest versions, and not at a snapshot. Every version that an AZ has
// is durable, and such a read can never be too old.
#pragma once

#include "storage/client/read_view.h"
#include "storage/log/window_rows.h"

namespace sixfold::storage {

/// The backtrack window as one AZ has it.
struct AzWindow {
  AzMaps* az = nullptr;
  WindowFloor floor;
  Lsn readable_from;  // At least `floor.lsn`, and above it if the copy has lost history.
};

/// All functions fail with FailedPrecondition if the volume has no window, or if no AZ has applied
/// `now`. They hold no read transaction when they return. One thread at a time.
class WindowLocator {
 public:
  /// Considers only the AZ named `pinned_az`, unless that is empty.
  WindowLocator(MappedVolumeReader& reader, std::string_view pinned_az)
      : reader_(reader), pinned_az_(pinned_az) {}

  /// Returns the window of the first AZ that has applied `now`, but with the lowest `readable_from`
  /// that any AZ of this host provides.
  StatusOr<AzWindow> Find(Lsn now);
  /// Returns an AZ that can read every LSN from `since` to `now`. Fails with OutOfRange if `since`
  /// is below the floor, or if all copies on this host have lost the history after it.
  StatusOr<AzMaps*> AzWithHistory(Lsn since, Lsn now);

 private:
  std::vector<AzMaps*> Azs() const;
  StatusOr<AzWindow> FindFirst(Lsn now);
  StatusOr<AzWindow> Read(AzMaps& az);

  MappedVolumeReader& reader_;
  const std::string_view pinned_az_;
};

}  // namespace sixfold::storage
