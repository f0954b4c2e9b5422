// Converts between the backup's types and the JSON of requests and results
// (docs/internals/formats/backup-jobs.md).
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/messages/backup_contents.h"
#include "core/cluster/messages/backup_jobs.h"
#include "storage/backup/format/backup_objects.h"

namespace sixfold::storage::backup {

using Json = nlohmann::json;
using messages::BackupJobRequest;

/// Returns one line of JSON. Invalid UTF-8 is replaced.
std::string ToText(const Json& json);

/// Returns the non-negative integer under `key`, or 0 if there is none.
uint64_t NumberOf(const Json& object, const char* key);
bool FlagOf(const Json& object, const char* key);

messages::BackupPoint DescribePoint(const RecoveryPoint& point);
/// Returns the point of a restore plan, or InvalidArgument.
StatusOr<RecoveryPoint> ParsePlan(const JsonObject& object);

/// Returns the last status that a backup process on this host has written for the cluster's
/// location, or an empty object.
Json ReadBackupStatusFile(const ClusterConfig& cluster);

/// Returns the error for a request that needs the backup of a cluster that has none.
Status NoBackupError(const ClusterConfig& cluster);

}  // namespace sixfold::storage::backup
