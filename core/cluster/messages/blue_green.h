// The commands with which sixfoldd directs the two clusters of a blue/green deployment
// (docs/internals/blue-green.md).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/cluster/messages/command.h"

namespace sixfold::messages {

/// Identifies one of the two clusters. A rename changes none of the members.
struct BlueGreenMember {
  std::string storage_id;
  std::string volume;     // The volume's UUID.
  std::string directory;  // The cluster's data directory, as a suffix of the deployment's.

  bool operator==(const BlueGreenMember&) const = default;
};
JSON_STRUCT(BlueGreenMember) { JSON_REQUIRED(storage_id, volume, directory); }

/// Assigns the roles to the clusters. Each cluster stores the assignment with the highest term in
/// its volume, and finds its own role by the volume's UUID.
struct BlueGreenRoles {
  std::string deployment;  // Empty if the deployment has ended.
  uint64_t term = 0;
  BlueGreenMember production = {};
  BlueGreenMember standby = {};
  /// True until the endpoints have followed a switchover. Until then the standby does not
  /// replicate, and accepts no schema changes, because the application can still reach it.
  bool is_moving = false;
  std::string password = {};  // The password of the account that the standby replicates with.

  bool operator==(const BlueGreenRoles&) const = default;
};
JSON_STRUCT(BlueGreenRoles) {
  JSON_REQUIRED(deployment, term, production, standby, is_moving, password);
}

/// Offers roles to a writer, which takes them if their term is higher than that of its own. The
/// result is BlueGreenSideStatus.
struct BlueGreenCommand {
  static constexpr char kCommand[] = "blue_green";
  BlueGreenRoles roles = {};
  /// The GTIDs that the other cluster has executed. Production becomes the standby only if they
  /// include its own, and the standby becomes production only if its own include them.
  std::string peer_gtids = {};
  /// If true, the cluster prepares for a switchover in the term of `roles`. Production pauses its
  /// commits for a limited time, and the standby proves that it can commit.
  bool prepare = false;
};
JSON_STRUCT(BlueGreenCommand) { JSON_REQUIRED(roles, peer_gtids, prepare); }

struct BlueGreenSideStatus {
  BlueGreenRoles roles = {};  // The roles in the volume, after the command.
  std::string gtids = {};     // The value of gtid_executed.
  bool has_peer_gtids = false;
  bool is_prepared = false;
  std::string obstacle = {};  // A temporary reason why it is not prepared.
  std::string conflict = {};  // The reason why it cannot take part in a switchover, if any.

  // The remaining members describe the replication on the standby.
  bool is_replicating = false;         // False if a thread has stopped.
  std::string error = {};              // The last error of a thread.
  std::optional<uint64_t> lag_s = {};  // Absent while the source is not connected.
};
JSON_STRUCT(BlueGreenSideStatus) {
  JSON_REQUIRED(roles, gtids, has_peer_gtids, is_prepared, obstacle, conflict, is_replicating,
                error, lag_s);
}

/// Closes the connections of all clients of an instance, unless that has been done in this term or
/// a later one. Each host sends the command, and an outdated host must not disturb production.
struct DisconnectClientsCommand {
  static constexpr char kCommand[] = "disconnect_clients";
  uint64_t term = 0;
  bool repeat = false;  // If true, it closes them again in the same term.
};
JSON_STRUCT(DisconnectClientsCommand) { JSON_REQUIRED(term, repeat); }

/// Describes the parts of a table's definition on which the replication of its rows depends.
struct TableLayout {
  std::string name;  // DATABASE.TABLE, with backticks.
  std::vector<std::string> columns = {};
  std::vector<std::string> types = {};        // One for each column, including NOT NULL.
  std::vector<std::string> constraints = {};  // The unique keys and the check constraints.
  std::vector<std::string> foreign_keys = {};
  std::string partitioning = {};  // A hash of the PARTITION BY clause, if there is one.
};
JSON_STRUCT(TableLayout) {
  JSON_REQUIRED(name, columns, types, constraints, foreign_keys, partitioning);
}

/// Asks for one page of the tables whose names follow `after`. The result is TableLayoutsResult.
struct TableLayoutsCommand {
  static constexpr char kCommand[] = "table_layouts";
  std::string after = {};
};
JSON_STRUCT(TableLayoutsCommand) { JSON_REQUIRED(after); }

struct TableLayoutsResult {
  std::vector<TableLayout> tables = {};
  bool more = false;
};
JSON_STRUCT(TableLayoutsResult) { JSON_REQUIRED(tables, more); }

}  // namespace sixfold::messages
