// Finds manual snapshots by name in the backup locations of the deployments, which their
// run-time clusters share. A snapshot is found whether its cluster is running, stopped or deleted.
#pragma once

#include <string>
#include <vector>

#include "core/rds/action/action.h"

namespace sixfold::rds {

inline constexpr char kSnapshotArnType[] = "cluster-snapshot";
inline constexpr ErrorCode kSnapshotNotFound{"DBClusterSnapshotNotFoundFault", 404};
inline constexpr ErrorCode kSnapshotAlreadyExists{"DBClusterSnapshotAlreadyExistsFault"};
inline constexpr ErrorCode kInvalidSnapshotState{"InvalidDBClusterSnapshotStateFault"};

struct Snapshot {
  std::string owner;  // The deployment whose API can restore and change it.
  /// The object `Snapshot` or `UnfinishedSnapshot` of docs/openapi.yaml, always with `state`.
  Json json;
  std::string cluster_identifier = {};
  int64_t cluster_created_us = 0;  // It is 0 if the cluster has been deleted.

  std::string name() const { return json.at("name"); }
  bool available() const { return json.at("state") == "available"; }
  bool encrypted() const { return json.value("encrypted", false); }
  /// Returns the ARN of the snapshot's master key, or an empty string if that is not in KMS.
  std::string kms_key() const;
};

/// Returns all snapshots, including those that are being created. Each name appears once.
std::vector<Snapshot> ListSnapshots(const Call& call);
/// Returns the snapshot with this identifier, in any letter case, or ARN. Throws kSnapshotNotFound.
Snapshot FindSnapshotInAnyState(const Call& call, const std::string& identifier);
/// Works like FindSnapshotInAnyState(), but throws kInvalidSnapshotState for an unfinished one.
Snapshot FindSnapshot(const Call& call, const std::string& identifier);
/// Throws kSnapshotAlreadyExists if a snapshot has this name.
void CheckSnapshotNameIsFree(const Call& call, const std::string& name);

/// Returns the tags of a snapshot as a JSON object.
Json SnapshotTags(const Call& call, const Arn& arn);
/// Sets the tags in the JSON object `changes`, and removes those whose value is null.
void SetSnapshotTags(const Call& call, const Arn& arn, const Json& changes);

}  // namespace sixfold::rds
