// Holds the correct rows of one key range, with which the scrub repairs base stores that are at the
// same LSN. The range and its hash are those of a RangeDigest (base_compare.h).
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"

namespace sixfold::storage {

class BaseStore;

struct ReplacementRows {
  std::string begin;
  std::string end;
  uint64_t hash = 0;  // The hash on which the majority of the copies agree.
  std::string chunk;  // The result of BaseExport::ChunkOf().

  /// Reads `chunk` from another copy. Every failure is Unavailable, even if `source` is corrupt,
  /// because it says nothing about the copy that needs the repair.
  Status ReadFrom(const BaseStore& source);
  /// Replaces the rows of the range, and reads them back. Fails with Unavailable, and changes
  /// nothing, if `chunk` does not have the hash. DataLoss means that `target` must be rebuilt.
  Status WriteTo(BaseStore& target) const;
};

}  // namespace sixfold::storage
