// Classifies statements into the event types of performance_schema and the Com_* counters of SHOW
// STATUS, and provides their names.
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

/// The event type of a statement. EventOf() returns further values that have no enumerator.
enum class StatementEvent : uint16_t {
  kQuery = 0,    // A statement that is not parsed yet, or that has no name in MySQL.
  kExecute = 1,  // Any statement prepared through the binary protocol.
};

/// Returns the event type of a parsed statement.
StatementEvent EventOf(const sql::Statement& tree);
/// Returns the performance_schema name of `event`, such as "statement/sql/select".
std::string EventName(StatementEvent event);
/// Returns every name that EventName() can return.
std::set<std::string> AllEventNames();

/// Associates a sql::Statement::Kind or sql::ShowKind with its name in MySQL.
struct StatementName {
  template <typename Kind>
  constexpr StatementName(std::string_view word, Kind of)
      : name(word), kind(static_cast<uint8_t>(of)) {}

  std::string_view name;  // The suffix after "Com_" or "statement/sql/".
  uint8_t kind;
};
/// Returns the names of the sql::Statement::Kind values that are counted with
/// CountedOtherStatement().
std::span<const StatementName> OtherStatementNames();
/// Returns the names of the sql::ShowKind values.
std::span<const StatementName> ShowNames();

}  // namespace sixfold::server
