#include "core/engine/replication/replication_filter.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "core/base/check.h"
#include "core/engine/sql/name_case.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::replication {

using sql::LowerCaseName;

void ReplicationFilter::Set(std::string_view name, std::vector<std::string> items) {
  const auto rule = static_cast<size_t>(std::ranges::find(kRuleNames, name) - kRuleNames.begin());
  CHECK_LT(rule, rules_.size());
  const auto lacks_dot = [](const std::string& item) { return !item.contains('.'); };
  if ((rule == kWildDoTable || rule == kWildIgnoreTable) && std::ranges::any_of(items, lacks_dot))
    throw MakeError(ErrorCode::kReplicaFilterInvalidWildPattern);
  rules_[rule] = std::move(items);
}

std::string ReplicationFilter::Text(Rule rule) const {
  const std::vector<std::string>& items = rules_[rule];
  if (rule != kRewriteDb) return fmt::format("{}", fmt::join(items, ","));
  std::string text;
  for (size_t i = 0; i + 1 < items.size(); i += 2)
    text += fmt::format("{}({},{})", i == 0 ? "" : ",", items[i], items[i + 1]);
  return text;
}

std::string_view ReplicationFilter::Rewrite(std::string_view schema) const {
  const std::vector<std::string>& pairs = rules_[kRewriteDb];
  for (size_t i = 0; i + 1 < pairs.size(); i += 2) {
    if (IsSameName(pairs[i], schema)) return pairs[i + 1];
  }
  return schema;
}

// The order of the tests is that of "How Servers Evaluate Replication Filtering Rules" in MySQL's
// manual.
bool ReplicationFilter::Includes(std::string_view schema, std::string_view table) const {
  if (rules_[kDoDb].empty() ? Lists(kIgnoreDb, schema) : !Lists(kDoDb, schema)) return false;
  const auto table_rules = std::span(rules_).subspan(kDoTable, kRewriteDb - kDoTable);
  if (std::ranges::all_of(table_rules, [](const auto& items) { return items.empty(); }))
    return true;
  const std::string name = fmt::format("{}.{}", schema, table);
  if (Lists(kDoTable, name)) return true;
  if (Lists(kIgnoreTable, name)) return false;
  if (Matches(kWildDoTable, name)) return true;
  if (Matches(kWildIgnoreTable, name)) return false;
  return rules_[kWildDoTable].empty() && (table.empty() || rules_[kDoTable].empty());
}

FilterResult ReplicationFilter::Check(std::string_view schema, std::string_view table) const {
  if (!Includes(schema, table)) return FilterResult::kFiltered;
  const bool is_system = !includes_system_schemas_ && (schema == "mysql" || schema == "sys");
  return is_system ? FilterResult::kSystemSchema : FilterResult::kApply;
}

bool ReplicationFilter::ExcludesAllOf(std::string_view schema) const {
  if (schema == "mysql" || schema == "sys") return true;
  if (rules_[kDoDb].empty() ? Lists(kIgnoreDb, schema) : !Lists(kDoDb, schema)) return true;
  const std::string prefix = fmt::format("{}.", schema);
  const auto can_match = [&](std::string_view item) {
    return IsLike(prefix, item.substr(0, item.rfind('.') + 1));
  };
  if (std::ranges::any_of(rules_[kDoTable], can_match) ||
      std::ranges::any_of(rules_[kWildDoTable], can_match))
    return false;
  return !rules_[kDoTable].empty() || !rules_[kWildDoTable].empty() ||
         Matches(kWildIgnoreTable, prefix);
}

bool ReplicationFilter::IsSameName(std::string_view a, std::string_view b) const {
  return a == b || (ignores_case_ && LowerCaseName(a) == LowerCaseName(b));
}

bool ReplicationFilter::IsLike(std::string_view name, std::string_view pattern) const {
  return ignores_case_ ? types::kUtf8mb4Bin.Like(LowerCaseName(name), LowerCaseName(pattern))
                       : types::kUtf8mb4Bin.Like(name, pattern);
}

bool ReplicationFilter::Lists(Rule rule, std::string_view name) const {
  return std::ranges::any_of(rules_[rule],
                             [&](const std::string& item) { return IsSameName(item, name); });
}

bool ReplicationFilter::Matches(Rule rule, std::string_view name) const {
  return std::ranges::any_of(rules_[rule],
                             [&](const std::string& pattern) { return IsLike(name, pattern); });
}

}  // namespace sixfold::replication
