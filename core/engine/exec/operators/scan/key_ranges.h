// Computes the key ranges of an AccessPath at run time, once the constants or the current left row
// of a join are known.
#pragma once

#include <vector>

#include "core/engine/exec/plan_names.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/physical/table_access.h"
#include "core/engine/txn/table/table_reader.h"

namespace sixfold::exec {

/// A range of index keys. Each bound holds the values of a leading subset of the key parts.
struct KeyRange {
  std::vector<types::Value> lower, upper;
  bool lower_inclusive = true, upper_inclusive = true;
  bool lower_is_prefix = false, upper_is_prefix = false;

  txn::KeyBound Lower() const { return {lower, lower_inclusive, lower_is_prefix}; }
  txn::KeyBound Upper() const { return {upper, upper_inclusive, upper_is_prefix}; }
};

/// Replaces `*ranges` with the ranges of `path`, which are disjoint and in key order. Their values
/// are allocated in `arena`. An empty result means that no row can match.
void EvaluateRanges(const AccessPath& path, EvalContext& context, Arena* arena,
                    std::vector<KeyRange>* ranges);
/// Works like the function above for a list of consecutive key parts.
std::vector<KeyRange> RangesOfParts(std::span<const KeyPartAccess> parts, EvalContext& context,
                                    Arena* arena);

/// The result of EvaluatePoint().
enum class PointState : uint8_t { kNoRow, kKey, kRanges };
/// Evaluates the key of a path of equalities into `key` and returns kKey. Returns kNoRow if no row
/// can match. Returns kRanges if the caller must use EvaluateRanges() instead, because a value does
/// not compare in the order of its column. For example, many different strings equal the same
/// number.
PointState EvaluatePoint(const AccessPath& path, EvalContext& context, Arena* arena,
                         types::Value* key);

/// The relation of a converted value to the original. See ConvertForIndex().
enum class IndexFit : uint8_t { kExact, kBelow, kAbove, kNone, kUnusable };
/// Converts `value` from type `from` to the type of an indexed `column`, for use as a search key.
/// Returns one of the following:
/// - kExact: `*converted` equals the value.
/// - kBelow: `*converted` is the nearest column value below it.
/// - kAbove: `*converted` is the nearest column value above it.
/// - kNone: no row can match, for example because the value is NULL.
/// - kUnusable: the comparison does not follow the order of the column.
IndexFit ConvertForIndex(const types::Value& value, const types::DataType& from,
                         const types::DataType& column, const types::ConversionContext& context,
                         types::Value* converted);

}  // namespace sixfold::exec
