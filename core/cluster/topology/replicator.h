// Defines what sixfoldd and sixfold-replicator exchange: the settings file and the status.
// docs/internals/formats/global.md describes the fields and the control requests.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"

namespace sixfold::topology {

/// Returns the path of the replicator's settings. The file exists in members of a global database.
std::string ReplicatorSettingsFile(const std::string& data_dir);
/// Returns the path of the replicator's control socket.
std::string ReplicatorSocket(const std::string& data_dir);

/// Another member of the global database.
struct ReplicatorPeer {
  std::string name;
  std::vector<std::string> addresses;

  bool operator==(const ReplicatorPeer&) const = default;
};

struct ReplicatorSettings {
  std::string global_id;
  std::string name;
  std::string listen;
  std::vector<ReplicatorPeer> peers;

  /// Returns the peer with this name, or null.
  const ReplicatorPeer* FindPeer(std::string_view peer_name) const;
  std::string ToJson() const;
  /// Fails with InvalidArgument if a field is missing or invalid.
  static StatusOr<ReplicatorSettings> FromJson(std::string_view text);
  bool operator==(const ReplicatorSettings&) const = default;
};

/// A position in the log of the primary of one generation.
struct ReplicationPosition {
  uint64_t generation = 0;
  uint64_t lsn = 0;
  int64_t commit_time_us = 0;
};

struct SeedingProgress {
  uint64_t copied_bytes = 0;
  uint64_t total_bytes = 0;
};

/// The commits of a diverged volume that the primary lacks.
struct LostCommits {
  ReplicationPosition fork;
  uint64_t bytes = 0;
  int64_t commits = -1;
  int64_t first_commit_time_us = 0;
  int64_t last_commit_time_us = 0;
};

/// A peer, as the primary sees it.
struct SecondaryStatus {
  std::string name;
  bool connected = false;
  bool seeding = false;
  uint64_t applied_lsn = 0;
  int64_t lag_us = -1;
  uint64_t round_trip_us = 0;
  uint64_t log_bytes = 0;
  uint64_t sent_bytes = 0;
  int64_t last_contact_us = 0;
};

struct ReplicatorStatus {
  std::string role;
  std::string state = "starting";
  uint64_t generation = 0;
  std::string source;
  std::string successor;
  std::string error;
  uint64_t durable_lsn = 0;
  bool connected = false;
  ReplicationPosition position;
  uint64_t source_lsn = 0;
  int64_t last_contact_us = 0;
  int64_t lag_us = -1;
  uint64_t received_bytes = 0;
  std::optional<SeedingProgress> seeding;
  std::optional<ReplicationPosition> fork;
  std::optional<LostCommits> loss;
  std::vector<SecondaryStatus> secondaries;

  /// Returns the successful reply to a control request.
  std::string ToJson() const;
  /// Parses the reply to a control request. Returns the error of a request that has failed.
  static StatusOr<ReplicatorStatus> FromJson(std::string_view reply);
};

}  // namespace sixfold::topology
