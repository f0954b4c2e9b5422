#include <absl/container/flat_hash_map.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/base/check.h"
#include "core/engine/types/names.h"
#include "core/server/variables/variable_def.h"

namespace sixfold::server {
namespace {

using VariableIndexes = absl::flat_hash_map<std::string_view, VariableIndex>;

VariableIndexes IndexVariablesByName() {
  VariableIndexes indexes;
  for (const VariableDef& def : AllVariables())
    indexes.emplace(def.name, static_cast<VariableIndex>(indexes.size()));
  return indexes;
}

std::vector<std::string_view> SplitNames(std::string_view list) {
  std::vector<std::string_view> names;
  while (!list.empty()) {
    const size_t comma = list.find(',');
    names.push_back(list.substr(0, comma));
    if (comma == std::string_view::npos) break;
    list.remove_prefix(comma + 1);
  }
  return names;
}

int NameIndex(std::string_view list, std::string_view name) {
  const auto names = SplitNames(list);
  for (size_t i = 0; i < names.size(); ++i) {
    if (EqualNames(names[i], name)) return static_cast<int>(i);
  }
  return -1;
}

template <typename T>
bool ParseNumber(std::string_view text, T* number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
  return error == std::errc() && end == text.data() + text.size();
}

std::string_view TrimSpaces(std::string_view text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

bool ParseSet(const VariableDef& def, std::string_view text, VariableValue* value) {
  uint64_t bits = 0;
  if (ParseNumber(text, &bits)) {
    value->integer = static_cast<int64_t>(bits);
    return SplitNames(def.values).size() >= 64 || (bits >> SplitNames(def.values).size()) == 0;
  }
  for (std::string_view name : SplitNames(text)) {
    name = TrimSpaces(name);
    if (name.empty()) continue;
    const int index = NameIndex(def.values, name);
    if (index < 0) return false;
    bits |= uint64_t{1} << index;
  }
  value->integer = static_cast<int64_t>(bits);
  return true;
}

std::string SetText(const VariableDef& def, uint64_t bits) {
  std::string text;
  const auto names = SplitNames(def.values);
  for (size_t i = 0; i < names.size(); ++i) {
    if (!(bits >> i & 1)) continue;
    if (!text.empty()) text += ',';
    text += names[i];
  }
  return text;
}

constexpr std::string_view kMariadbSwitches =
    "condition_pushdown_for_derived,condition_pushdown_for_subquery,condition_pushdown_from_having,"
    "derived_with_keys,exists_to_in,extended_keys,hash_join_cardinality,in_to_exists,"
    "index_merge_sort_intersection,join_cache_bka,join_cache_hashed,join_cache_incremental,"
    "mrr_sort_keys,not_null_range_scan,optimize_join_buffer_size,orderby_uses_equalities,"
    "outer_join_with_cache,partial_match_rowid_merge,partial_match_table_scan,rowid_filter,"
    "semijoin_with_cache,split_materialized,subquery_cache,table_elimination";

std::string FlagsText(const VariableDef& def, uint64_t bits) {
  std::string text;
  const auto names = SplitNames(def.values);
  for (size_t i = 0; i < names.size(); ++i) {
    text += fmt::format("{}{}={}", i == 0 ? "" : ",", names[i], bits >> i & 1 ? "on" : "off");
  }
  return text;
}

/// Clamps a number to the given limits and rounds it down to a multiple of the variable's block
/// size.
template <typename T>
T ClampAndRound(const VariableDef& def, T wanted, T min_value, T max_value) {
  const T number = std::min(wanted, max_value);
  return std::max(static_cast<T>(number - number % static_cast<T>(def.block_size)), min_value);
}

}  // namespace

VariableIndex FindVariable(std::string_view name) {
  static const auto& kIndexes = *new VariableIndexes(IndexVariablesByName());
  // The executor looks up several variables for each statement, always in lowercase.
  auto found = kIndexes.find(name);
  if (found == kIndexes.end()) found = kIndexes.find(LowerName(name));
  return found == kIndexes.end() ? kNoVariable : found->second;
}

std::string VariableText(const VariableDef& def, const VariableValue& value) {
  switch (def.type) {
    case VariableType::kBool:
      return value.integer != 0 ? "ON" : "OFF";
    case VariableType::kInt:
      return fmt::format("{}", value.integer);
    case VariableType::kUint:
      return fmt::format("{}", static_cast<uint64_t>(value.integer));
    case VariableType::kDouble:
      return fmt::format("{:.6f}", value.real);
    case VariableType::kEnum: {
      const auto names = SplitNames(def.values);
      CHECK(static_cast<size_t>(value.integer) < names.size(), "{}", def.name);
      return std::string(names[static_cast<size_t>(value.integer)]);
    }
    case VariableType::kSet:
      return SetText(def, static_cast<uint64_t>(value.integer));
    case VariableType::kFlags:
      return FlagsText(def, static_cast<uint64_t>(value.integer));
    case VariableType::kString:
      return value.text;
  }
  return {};
}

VariableValue VariableDefault(const VariableDef& def) {
  VariableValue value;
  if (def.default_text == std::string_view("\0", 1)) {
    value.null = true;
    return value;
  }
  const bool ok = ParseVariable(def, def.default_text, &value);
  CHECK(ok, "default of {}", def.name);
  return value;
}

bool ParseVariable(const VariableDef& def, std::string_view text, VariableValue* value) {
  *value = {};
  switch (def.type) {
    case VariableType::kBool:
      value->integer = EqualNames(text, "ON");
      return value->integer != 0 || EqualNames(text, "OFF");
    case VariableType::kInt:
      return ParseNumber(text, &value->integer);
    case VariableType::kUint: {
      uint64_t number = 0;
      if (!ParseNumber(text, &number)) return false;
      value->integer = static_cast<int64_t>(number);
      return true;
    }
    case VariableType::kDouble:
      return ParseNumber(text, &value->real);
    case VariableType::kEnum: {
      const int index = NameIndex(def.values, text);
      value->integer = index;
      return index >= 0;
    }
    case VariableType::kSet:
      return ParseSet(def, text, value);
    case VariableType::kFlags:
      return ChangeFlags(def, text, value);
    case VariableType::kString:
      value->text = text;
      return true;
  }
  return false;
}

bool ChangeFlags(const VariableDef& def, std::string_view text, VariableValue* value) {
  auto bits = static_cast<uint64_t>(value->integer);
  const auto defaults = [&def] { return static_cast<uint64_t>(VariableDefault(def).integer); };
  for (const std::string_view item : SplitNames(text)) {
    const size_t equals = item.find('=');
    if (equals == std::string_view::npos) {
      if (!EqualNames(item, "default")) return false;
      bits = defaults();
      continue;
    }
    const std::string_view name = item.substr(0, equals), state = item.substr(equals + 1);
    const bool to_default = EqualNames(state, "default");
    if (!to_default && !EqualNames(state, "on") && !EqualNames(state, "off")) return false;
    const int index = NameIndex(def.values, name);
    if (index < 0) {
      // MySQL 8.4 has one more flag, which could have no effect here either.
      if (NameIndex(kMariadbSwitches, name) < 0 && !EqualNames(name, "hash_set_operations"))
        return false;
      continue;
    }
    const uint64_t bit = uint64_t{1} << index;
    const bool on = to_default ? (defaults() & bit) != 0 : EqualNames(state, "on");
    bits = on ? bits | bit : bits & ~bit;
  }
  value->integer = static_cast<int64_t>(bits);
  return true;
}

bool VariableFromInteger(const VariableDef& def, bool is_unsigned, int64_t integer,
                         VariableValue* value, bool* clamped) {
  *value = {};
  *clamped = false;
  const bool negative = !is_unsigned && integer < 0;
  const auto bits = static_cast<uint64_t>(integer);
  switch (def.type) {
    case VariableType::kBool:
      value->integer = integer;
      return bits <= 1;
    case VariableType::kInt: {
      const auto max_value = static_cast<int64_t>(std::min<uint64_t>(def.max_value, INT64_MAX));
      value->integer = is_unsigned && integer < 0
                           ? max_value
                           : ClampAndRound(def, integer, def.min_value, max_value);
      *clamped = value->integer != integer;
      return true;
    }
    case VariableType::kUint: {
      const uint64_t wanted = negative ? 0 : bits;
      const uint64_t number =
          ClampAndRound(def, wanted, static_cast<uint64_t>(def.min_value), def.max_value);
      value->integer = static_cast<int64_t>(number);
      *clamped = negative || number != wanted;
      return true;
    }
    case VariableType::kDouble:
      value->real = is_unsigned ? static_cast<double>(bits) : static_cast<double>(integer);
      return true;
    case VariableType::kEnum:
      value->integer = integer;
      return !negative && bits < SplitNames(def.values).size();
    case VariableType::kFlags:
    case VariableType::kSet: {
      value->integer = integer;
      const size_t count = SplitNames(def.values).size();
      return !negative && (count >= 64 || (bits >> count) == 0);
    }
    case VariableType::kString:
      return false;
  }
  return false;
}

}  // namespace sixfold::server
