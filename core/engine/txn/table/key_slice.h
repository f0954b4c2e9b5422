// Divides an index scan into slices, which different threads can read (see
// core/engine/exec/parallel).
//
// Invariants:
//  1. The slices of a store are adjacent and cover all of its keys. The choice of the boundaries
//     therefore affects only the balance between threads, and never the result.
//  2. Reading the slices one after another returns the rows in the order of the undivided scan.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "core/base/ids.h"

namespace sixfold::catalog {
struct TableDef;
}
namespace sixfold::storage {
class ReadView;
}

namespace sixfold::txn {

struct ScanRequest;

/// The encoded keys [begin, end) of one store, which is an unpartitioned table or a partition.
struct KeySlice {
  /// The relation of a key range to a slice.
  enum class Overlap : uint8_t {
    kNone,
    kWithStart,    // The slice contains the start of the range.
    kWithoutStart  // The range starts in an earlier slice.
  };

  /// Narrows the key range [*range_begin, *range_end) of `range_store` to this slice.
  Overlap Clip(TableId range_store, std::string* range_begin, std::string* range_end) const;

  TableId store;
  std::string begin;
  std::string end;  // Empty if there is no upper bound.
};

struct SliceOptions {
  size_t count = 1;     // The approximate number of slices.
  size_t min_rows = 0;  // A scan with fewer rows is not divided.
};

/// Divides the scan that consists of `ranges` into slices, in scan order. All ranges have the same
/// index and direction, and are listed in ascending order. Returns no slices if the scan is too
/// short, or cannot be divided without changing its order. Throws SqlError if storage fails.
std::vector<KeySlice> SliceScan(storage::ReadView& view, const catalog::TableDef& table,
                                std::span<const ScanRequest> ranges, const SliceOptions& options);

/// Returns at most `count` existing keys, in ascending order, that divide the range [begin, end)
/// into parts of similar size. Throws SqlError if storage fails.
std::vector<std::string> DivideKeyRange(storage::ReadView& view, std::string begin, std::string end,
                                        size_t count);

}  // namespace sixfold::txn
