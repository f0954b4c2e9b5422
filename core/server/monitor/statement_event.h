// The kinds of statements that performance_schema and SHOW STATUS tell apart, and their names.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

/// Others than these two come from EventOf().
enum class StatementEvent : uint16_t {
  kQuery = 0,    // a text that is not parsed yet, or one that MySQL has no name for
  kExecute = 1,  // whatever was prepared in the binary protocol
};

StatementEvent EventOf(const sql::Statement& tree);
/// "statement/sql/select"
std::string EventName(StatementEvent event);
std::set<std::string> AllEventNames();

struct StatementName {
  template <typename Kind>
  constexpr StatementName(std::string_view word, Kind of)
      : name(word), kind(static_cast<uint8_t>(of)) {}

  std::string_view name;  // behind "Com_" and "statement/sql/"
  uint8_t kind;
};
/// By sql::Statement::Kind: those that are counted by CountedOtherStatement().
std::span<const StatementName> OtherStatementNames();
/// By sql::ShowKind.
std::span<const StatementName> ShowNames();

}  // namespace sixfold::server
