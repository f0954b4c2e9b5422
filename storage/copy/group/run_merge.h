// Merges the sorted runs of a protection group, one slice at a time (storage/copy/runs/README.md).
// A slice is one LMDB transaction, and changes nothing that a reader can see. It is durable on
// return, and must not run concurrently with a checkpoint.
#pragma once

#include "storage/copy/group/base_group.h"

namespace sixfold::storage {

enum class MergeTarget {
  kRows,      // The next keys of all runs move to the table `rows`.
  kNextTier,  // The next keys of a full tier move to one run of the next tier.
};

struct MergeSlice {
  size_t bytes = 0;      // An estimate of the pages that were written.
  size_t rows_lost = 0;  // See CheckpointResult.
};

/// Merges one slice, and retains the versions that `floors` require. Returns DataLoss if a run is
/// corrupt.
StatusOr<MergeSlice> MergeRunSlice(BaseGroup& group, MergeTarget target,
                                   const CheckpointFloors& floors);

/// Returns true if a read transaction has kept several slices from reusing pages, so that further
/// slices would enlarge the file.
StatusOr<bool> HasLongReader(const BaseGroup& group);

}  // namespace sixfold::storage
