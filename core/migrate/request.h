// Defines what `sixfoldctl migration` and the restore of a table ask of sixfold-migrate. The
// request arrives as JSON on standard input, so that the passwords are never on a command line, in
// the environment or on a disk.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "core/cluster/messages/table_restore_job.h"
#include "core/migrate/connection.h"

namespace sixfold::migrate {

/// The largest number of threads. Each has one connection to the source and one to the cluster.
inline constexpr int kMaxThreads = 64;

struct Request {
  /// If this is set, only `source` and `target` apply.
  std::optional<messages::TableRestoreJob> restore;
  ServerAddress source;
  ServerAddress target;
  std::set<std::string> databases;  // Empty for all user databases.
  int threads = 4;
  uint64_t chunk_rows = 0;  // 0 derives the number from the size of a table's rows.
  uint64_t timeout_s = 600;
  bool check = false;
  bool verify = false;
  /// True for `sixfoldctl replica verify`. If `source` has no host, it is the replica's source.
  bool verify_replica = false;
  bool no_verify = false;
  bool cutover = false;
  bool resync = false;
  bool follow = true;
  bool accounts = true;
  bool skip_unsupported = false;
  bool allow_outside_cascades = false;
  bool set_read_only = false;
  bool side_effects = true;  // False if the cluster runs no events, as after a restore.
  bool as_json = false;
};

/// Parses a request. Throws MigrationError if it is malformed.
Request ParseRequest(const std::string& json);

/// Parses mysql://USER@HOST[:PORT], in which the user name may be percent-encoded. Throws
/// MigrationError if the URL has another form or contains a password.
ServerAddress ParseSourceUrl(std::string_view url);

}  // namespace sixfold::migrate
