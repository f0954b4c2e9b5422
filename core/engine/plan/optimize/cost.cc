#include "core/engine/plan/optimize/cost.h"

#include <algorithm>
#include <cmath>

#include "core/engine/types/data_type.h"
#include "core/engine/types/metadata.h"

namespace sixfold::plan {

double EqualRows(double table_rows, uint32_t parts, bool unique_key) {
  if (unique_key) return 1;
  if (parts == 0) return table_rows;
  return std::max(1.0, table_rows * std::pow(0.05, parts));
}

double IntervalSelectivity(size_t intervals, bool points, bool both_bounds, double table_rows) {
  if (points)
    return std::min(1.0, std::max(1.0, table_rows * 0.05) * static_cast<double>(intervals) /
                             std::max(1.0, table_rows));
  const double one = both_bounds ? 0.1 : 0.33;
  // With more intervals, the fraction approaches 1 but never reaches it.
  return 1.0 - std::pow(1.0 - one, static_cast<double>(intervals));
}

double ScanCost(double rows, double ranges, bool clustered_or_covering) {
  constexpr double kSeek = 1.0;
  constexpr double kLookup = 1.5;
  return ranges * kSeek + rows * (clustered_or_covering ? 1.0 : 1.0 + kLookup);
}

double FilterSelectivity(bool equality) { return equality ? 0.1 : 0.33; }

double PairingCost(double left_rows, double right_rows) {
  return right_rows + 0.2 * left_rows * right_rows;
}

double SearchCost(double entries) {
  // Each comparison of the binary search is a cache miss, except in the top levels of the tree.
  constexpr double kCachedEntries = 512;
  return kNearbySearchCost + std::log2(std::max(1.0, entries / kCachedEntries));
}

double StoredValueBytes(const types::DataType& type) {
  constexpr double kValueBytes = 24, kDecimalBytes = 56, kLargeObjectBytes = 4096;
  if (type.id == types::TypeId::kDecimal) return kValueBytes + kDecimalBytes;
  if (types::IsLargeObject(type.id) || type.id == types::TypeId::kJson ||
      type.id == types::TypeId::kGeometry) {
    return kLargeObjectBytes;
  }
  return kValueBytes + (type.IsString() ? type.length / 2.0 : 0);
}

double HashJoinCost(double stored_rows, double stored_bytes, double probing_rows) {
  constexpr double kStoreCost = 2, kProbeCost = 0.3;
  // With the default settings, a larger table is partitioned to disk, or cannot be built at all if
  // the join must keep the order of its rows. Any index lookup is preferable to that.
  constexpr double kBytesInMemory = 64 << 20, kSpillCost = 100;
  if (stored_bytes > kBytesInMemory) return (stored_rows + probing_rows) * kSpillCost;
  return stored_rows * kStoreCost + probing_rows * kProbeCost;
}

}  // namespace sixfold::plan
