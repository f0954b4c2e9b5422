// Filters that test a column of a chunk of rows in one loop that is specific to the column's type
// (core/engine/txn/table/chunk_filter.h).
//
// A filter selects the rows for which its condition is true. A NULL value passes none of them,
// except NewNullFilter(). The values must have the ValueKind of their column's type, as the values
// of a stored table do. The factories copy their constants.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/engine/txn/table/chunk_filter.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/like_pattern.h"

namespace sixfold::exec {

using FilterPtr = std::unique_ptr<txn::ChunkFilter>;

/// A set of the three possible results of a comparison.
class OrderSet {
 public:
  static constexpr uint8_t kLess = 1, kEqual = 2, kGreater = 4;

  constexpr explicit OrderSet(int orders) : bits_(static_cast<uint8_t>(orders)) {}

  /// Returns true if the set holds the result of comparing `a` with `b`.
  template <typename T>
  bool Holds(const T& a, const T& b) const {
    return (bits_ >> ((a >= b) + (a > b)) & 1) != 0;
  }
  OrderSet Complement() const { return OrderSet(~bits_ & (kLess | kEqual | kGreater)); }
  /// Returns the set for the same comparison with its operands exchanged.
  OrderSet Mirrored() const {
    return OrderSet((bits_ & kEqual) | (bits_ & kLess) << 2 | (bits_ & kGreater) >> 2);
  }

 private:
  uint8_t bits_;
};

/// A column that a scan reads.
struct FilterColumn {
  uint32_t position = 0;  // The position in txn::ScanRequest::columns.
  const types::DataType* type = nullptr;
};

/// Compares `column` with `constant`, which comes from Comparison::ConvertConstant(). Strings are
/// compared in `collation`, and TIMESTAMP values as times in `zone`.
FilterPtr NewConstantFilter(FilterColumn column, OrderSet orders, const types::Value& constant,
                            const types::Collation* collation, const types::TimeZone& zone);
/// Compares two columns whose values are ordered as Value::int_value() is.
FilterPtr NewColumnPairFilter(FilterColumn left, OrderSet orders, FilterColumn right);
/// Tests whether an integer column is among the integers `items` or, if `negated`, is not.
FilterPtr NewIntegerListFilter(FilterColumn column, std::span<const types::Value> items,
                               bool negated);
FilterPtr NewLikeFilter(FilterColumn column, types::LikePattern pattern, bool negated);
FilterPtr NewNullFilter(FilterColumn column, bool negated);

/// Selects the rows that pass all of `filters`.
FilterPtr NewAndFilter(std::vector<FilterPtr> filters);
/// Selects the rows that pass any of `filters`.
FilterPtr NewOrFilter(std::vector<FilterPtr> filters);
/// Returns those of `rows` that pass all of `filters`.
txn::RowMask SelectByAll(std::span<const FilterPtr> filters, txn::ChunkColumns& columns,
                         txn::RowMask rows);

}  // namespace sixfold::exec
