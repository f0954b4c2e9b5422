// Defines Histogram, the distribution of a column's values as computed by ANALYZE TABLE ... UPDATE
// HISTOGRAM. It is plain data and is stored as a catalog row (docs/internals/formats/catalog.md).
//
// Buckets are disjoint and sorted by key. A key is a column value in the order-preserving encoding
// of core/engine/types/key_codec.h. The encoding depends on the type that the column had when it
// was analyzed, so the histogram is meaningless after the type changes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/types/data_type.h"

namespace sixfold::catalog {

/// One range of values in a histogram.
struct HistogramBucket {
  std::string low, high;            // The keys of the smallest and the largest value.
  std::string low_text, high_text;  // Those two values as JSON text.
  double cumulative_frequency =
      0;  // The fraction of all rows whose value is not NULL and is at most `high`.
  /// The number of distinct values in the bucket.
  uint64_t distinct = 0;
};

struct Histogram {
  types::TypeId type = types::TypeId::kNull;
  uint16_t collation = 0;
  bool singleton = false;  // True if each value has its own bucket.
  uint32_t requested_buckets = 100;
  double nulls = 0;  // The fraction of all rows that are NULL.
  int64_t updated_us = 0;
  std::vector<HistogramBucket> buckets;

  /// Returns the estimated fraction of all rows that are less than `key`, or less than or equal to
  /// it if `inclusive` is true.
  double Below(std::string_view key, bool inclusive) const;
  /// Returns the estimated fraction of all rows that are equal to `key`.
  double Equal(std::string_view key) const;
  /// Returns the JSON document that information_schema.COLUMN_STATISTICS shows.
  std::string ToJson() const;
};

/// Returns the value of the histogram's catalog row.
std::string EncodeHistogram(const Histogram& histogram);
/// Decodes a catalog row. Returns nullopt if the bytes are malformed.
std::optional<Histogram> DecodeHistogram(std::string_view bytes);

}  // namespace sixfold::catalog
