// Describes the source server and positions in its binary log.
#pragma once

#include <map>
#include <string>

#include "core/migrate/connection.h"

namespace sixfold::migrate {

struct SourceServer {
  /// Reads the global variables of the server.
  static SourceServer Read(Connection& source);

  /// Returns the value of a global variable, or an empty string if the server does not have it.
  std::string Variable(const std::string& name) const;
  /// Returns the product and its version, such as "MySQL 5.7.44".
  std::string Title() const;
  /// Returns a text that differs between servers, and that stays the same when a server restarts.
  std::string Identity() const;
  bool is_mysql_8() const { return !is_mariadb && version >= 80000; }
  bool uses_gtids() const { return Variable("gtid_mode") == "ON"; }

  bool is_mariadb = false;
  uint64_t version = 0;  // 80036 stands for 8.0.36.
  std::map<std::string, std::string> variables;
};

/// A replication channel through which the source receives changes from another server.
struct UpstreamChannel {
  /// Returns the channels of the source, or nullopt if the account may not see them.
  static std::optional<std::vector<UpstreamChannel>> ReadAll(Connection& source,
                                                             const SourceServer& server);

  std::string address;  // The host and port of the other server.
  bool is_running = false;
  bool has_caught_up = false;
};

/// Returns SHOW MASTER STATUS, or the statement that replaces it in MySQL 8.4.
std::string BinlogStatusStatement(Connection& source);

struct BinlogPosition {
  /// Returns the end of the source's binary log. The file is empty if the log is off.
  static BinlogPosition Current(Connection& source);

  /// Compares the files and offsets.
  bool IsAtOrAfter(const BinlogPosition& other) const;
  std::string ToString() const;
  bool operator==(const BinlogPosition&) const = default;

  std::string file;
  uint64_t offset = 0;
  std::string gtids;  // The transactions up to this position. Empty for MariaDB.
};

}  // namespace sixfold::migrate
