// Holds the rules of CHANGE REPLICATION FILTER, and decides which objects are replicated.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::replication {

/// The treatment of one change of the source.
enum class FilterResult : uint8_t {
  kApply,
  kFiltered,      // A rule excludes it.
  kSystemSchema,  // It changes an object in `mysql` or `sys`, which Sixfold provides itself.
};

class ReplicationFilter {
 public:
  enum Rule : uint8_t {
    kDoDb,
    kIgnoreDb,
    kDoTable,
    kIgnoreTable,
    kWildDoTable,
    kWildIgnoreTable,
    kRewriteDb,  // Each pair of items is a database of the source and its name on the replica.
    kRuleCount
  };
  /// The option names, indexed by Rule.
  static constexpr std::array<std::string_view, kRuleCount> kRuleNames = {
      "REPLICATE_DO_DB",        "REPLICATE_IGNORE_DB",     "REPLICATE_DO_TABLE",
      "REPLICATE_IGNORE_TABLE", "REPLICATE_WILD_DO_TABLE", "REPLICATE_WILD_IGNORE_TABLE",
      "REPLICATE_REWRITE_DB"};

  /// Replaces the items of the rule with one of kRuleNames. Throws
  /// ER_INVALID_RPL_WILD_TABLE_FILTER_PATTERN (3067) if a pattern has no dot.
  void Set(std::string_view name, std::vector<std::string> items);
  bool empty() const { return rules_ == decltype(rules_)(); }
  const std::vector<std::string>& items(size_t rule) const { return rules_[rule]; }
  /// Returns the items of a rule as SHOW REPLICA STATUS displays them.
  std::string Text(Rule rule) const;

  /// Makes the rules match names in any letter case, if either side has lower_case_table_names.
  void set_ignores_case(bool ignores) { ignores_case_ = ignores; }
  /// Makes Check() treat `mysql` and `sys` like other databases, for a source that is Sixfold too.
  void set_includes_system_schemas(bool includes) { includes_system_schemas_ = includes; }

  /// Returns the replica's name for a database of the source. The other functions take that name.
  std::string_view Rewrite(std::string_view schema) const;
  /// Returns true if the rules let a table pass. An empty `table` stands for the database itself
  /// and for its routines and events, which only the patterns that cover all its tables affect.
  bool Includes(std::string_view schema, std::string_view table) const;
  /// Returns true if it is certain that no table of the database is replicated.
  bool ExcludesAllOf(std::string_view schema) const;
  /// Works like Includes(), but also excludes the system schemas.
  FilterResult Check(std::string_view schema, std::string_view table) const;

 private:
  bool IsSameName(std::string_view a, std::string_view b) const;
  bool IsLike(std::string_view name, std::string_view pattern) const;
  bool Lists(Rule rule, std::string_view name) const;
  bool Matches(Rule rule, std::string_view name) const;

  std::array<std::vector<std::string>, kRuleCount> rules_;
  bool ignores_case_ = false;
  bool includes_system_schemas_ = false;
};

}  // namespace sixfold::replication
