// RangeSampler estimates the rows, bytes and distinct values in ranges of keys. It counts a short
// range, and samples the trees that hold a longer one (storage/log/key_sample.h).
//
// Storage errors are thrown as SqlError. Threads: one thread at a time.
#pragma once

#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/stats/key_distribution.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

class RangeSampler {
 public:
  /// Ranges with fewer keys are counted exactly.
  static constexpr uint64_t kCountedKeys = 64;

  explicit RangeSampler(storage::ReadView& view) : view_(view) {}

  /// Returns about `keys` keys of [begin, end) in ascending order. Returns none if storage cannot
  /// sample, as during an upgrade from a release without samples.
  storage::KeySample Sample(std::string_view begin, std::string_view end, size_t keys);
  uint64_t CountKeys(std::string_view begin, std::string_view end);
  uint64_t CountBytes(std::string_view begin, std::string_view end);
  /// Returns the distribution of the first `parts` columns of an index.
  KeyDistribution Distribution(const catalog::TableDef& table, const catalog::IndexDef& index,
                               size_t parts);

 private:
  storage::ReadView& view_;
};

}  // namespace sixfold::txn
