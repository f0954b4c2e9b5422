#include "core/engine/txn/table/referring_values.h"

#include "core/engine/types/compare.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/store.h"
#include "core/engine/types/temporal/time_zone.h"

namespace sixfold::txn {
namespace {

/// Returns true if `to` can hold every value of `from` without conversion. Recognizes only the
/// types that are common in keys.
bool HoldsAllOf(const types::DataType& to, const types::DataType& from) {
  if (to.id != from.id) return false;
  if (to.IsInteger()) return to.is_unsigned == from.is_unsigned;
  using enum types::TypeId;
  return (to.id == kChar || to.id == kVarchar || to.id == kBinary || to.id == kVarbinary) &&
         to.collation == from.collation && to.length == from.length;
}

std::optional<types::Value> ValueFor(const types::DataType& to, const types::DataType& from,
                                     const types::Value& value, Arena* arena) {
  if (value.is_null()) return to.nullable ? std::optional(value) : std::nullopt;
  if (HoldsAllOf(to, from)) return value;
  types::Diagnostics conditions;
  types::StoreContext store{.ignore = true};
  store.conversion.sql_mode = types::kSqlModeAllowInvalidDates;
  store.conversion.time_zone = &types::TimeZone::Utc();
  store.conversion.diagnostics = &conditions;
  store.conversion.arena = arena;
  const types::Value held = types::StoreValue(value, from, to, "", store);
  const bool is_exact = !conditions.HasValueCondition(types::Severity::kWarning) &&
                        types::CompareAs(types::CompareKindOf(to, from), held, to, value, from,
                                         to.collation, store.conversion) == 0;
  return is_exact ? std::optional(held) : std::nullopt;
}

}  // namespace

std::optional<std::vector<types::Value>> ValuesFor(KeyColumns to, KeyColumns from,
                                                   std::span<const types::Value> row,
                                                   Arena* arena) {
  if (to.ordinals.size() != from.ordinals.size()) return std::nullopt;
  std::vector<types::Value> values;
  for (size_t i = 0; i < to.ordinals.size(); ++i) {
    const std::optional<types::Value> value =
        ValueFor(to.table.columns[to.ordinals[i]].type, from.table.columns[from.ordinals[i]].type,
                 row[from.ordinals[i]], arena);
    if (!value) return std::nullopt;
    values.push_back(*value);
  }
  return values;
}

}  // namespace sixfold::txn
