// The syntax tree node for the statements that control replication from an external source.
#pragma once

#include "core/engine/sql/ast/statement.h"

namespace sixfold::sql {

/// An option of the form `name = value` or `name = (item, ...)`.
struct ReplicaOption {
  /// The name in uppercase. The former spelling MASTER is replaced with SOURCE.
  std::string_view name;
  /// A literal, or any expression in a stored program. Null if the option has a list.
  Expression* value = nullptr;
  /// The items of a list. A table has the form "database.table", and a pair is two items.
  List<std::string_view> items;
};

/// CHANGE REPLICATION SOURCE TO, CHANGE REPLICATION FILTER, START, STOP or RESET REPLICA, or
/// RESET MASTER.
struct ReplicaStatement : Statement {
  static constexpr Kind kKind = Kind::kReplica;
  ReplicaStatement() : Statement(kKind) {}

  enum class Action : uint8_t { kChangeSource, kChangeFilter, kStart, kStop, kReset, kResetMaster };
  Action action = Action::kStart;
  /// The options of CHANGE REPLICATION, or the UNTIL clause of START REPLICA.
  List<ReplicaOption> options;
  /// The threads that START REPLICA or STOP REPLICA applies to.
  bool io_thread = true, sql_thread = true;
  bool all = false;          // True for RESET REPLICA ALL.
  std::string_view channel;  // Empty for the default channel.
};

}  // namespace sixfold::sql
