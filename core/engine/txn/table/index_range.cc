#include "core/engine/txn/table/index_range.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/types/key_codec.h"

namespace sixfold::txn {
namespace {

/// Appends the values of `bound`. Stops and returns false at a NULL value for a NOT NULL column.
bool AppendBound(const catalog::TableDef& table, const catalog::IndexDef& index,
                 const KeyBound& bound, std::string* out, bool* prefix_part) {
  *prefix_part = bound.is_string_prefix;
  for (size_t i = 0; i < bound.values.size(); ++i) {
    const catalog::KeyPart& part = EntryPart(table, index, i);
    const types::DataType& type = table.columns[part.column].type;
    if (bound.values[i].is_null() && !type.nullable) return false;
    if (bound.is_string_prefix && i + 1 == bound.values.size()) {
      types::AppendKeyPartPrefix(bound.values[i].bytes(), type,
                                 {part.prefix_length, part.descending}, out);
    } else {
      AppendKeyPart(out, table, part, bound.values[i]);
    }
    *prefix_part |= part.prefix_length != 0;
  }
  return true;
}

}  // namespace

const catalog::KeyPart& EntryPart(const catalog::TableDef& table, const catalog::IndexDef& index,
                                  size_t ordinal) {
  if (ordinal < index.parts.size()) return index.parts[ordinal];
  const catalog::IndexDef& clustered = table.indexes[0];
  CHECK(&index != &clustered && ordinal < index.parts.size() + clustered.parts.size());
  return clustered.parts[ordinal - index.parts.size()];
}

RangeShape EncodeRange(const catalog::TableDef& table, const catalog::IndexDef& index,
                       KeyBound lower, KeyBound upper, std::string* begin, std::string* end) {
  const size_t parts = std::max(lower.values.size(), upper.values.size());
  // Bounds are in terms of values; in a descending key part the larger value comes first.
  const bool descending = parts > 0 && EntryPart(table, index, parts - 1).descending;
  if (descending) std::swap(lower, upper);

  begin->clear();
  AppendIndexPrefix(begin, table.id, index.id);
  *end = *begin;
  bool empty = false, prefix_part = false;
  // In a NOT NULL column, all values are greater than a NULL bound.
  if (!AppendBound(table, index, lower, begin, &prefix_part)) {
    empty = descending;
  } else if (!lower.values.empty() && !lower.inclusive && !prefix_part) {
    MakePrefixEnd(begin);
  }
  const bool whole = !AppendBound(table, index, upper, end, &prefix_part);
  if (whole && !descending) empty = true;
  if (whole || upper.values.empty() || upper.inclusive || prefix_part) MakePrefixEnd(end);
  if (empty || (!end->empty() && *begin >= *end)) return RangeShape::kEmpty;

  const bool point = index.unique() && !table.implicit_row_id && !prefix_part &&
                     lower.values.size() == index.parts.size() && lower.inclusive &&
                     upper.values.size() == index.parts.size() && upper.inclusive &&
                     !lower.is_string_prefix && PrefixEnd(*begin) == *end &&
                     std::ranges::none_of(lower.values, &types::Value::is_null);
  return point ? RangeShape::kUniquePoint : RangeShape::kOther;
}

}  // namespace sixfold::txn
