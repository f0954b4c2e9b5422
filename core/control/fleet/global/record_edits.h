// Makes the changes to a GlobalRecord that requests ask for, or returns the reason for a refusal.
// primary_change.h has the changes of the primary.
#pragma once

#include <optional>
#include <string>

#include "core/cluster/messages/json_struct.h"
#include "core/control/fleet/global/global_catalog.h"

namespace sixfold::control {

/// Holds the settings that a request changes.
struct GlobalClusterChanges {
  std::optional<std::string> id;
  std::optional<bool> deletion_protection;
  std::optional<TextMap> tags;
  std::optional<TextMap> annotations;
  std::optional<std::string> listen;  // The "host:port" of this region's global writer endpoint.
};
JSON_STRUCT(GlobalClusterChanges) {
  JSON_OPTIONAL(id, deletion_protection, tags, annotations, listen);
}

/// Changes the settings of the record `uuid`. Returns AlreadyExists if another one has the ID.
Status ChangeGlobalSettings(GlobalRecords& records, const std::string& uuid,
                            const GlobalClusterChanges& changes);
Status MarkGlobalClusterDeleted(GlobalRecord& record, int64_t now_us);

/// Returns a key for a new member.
std::string NewMemberKey(const std::string& cluster);
/// Returns FailedPrecondition if the cluster with this volume belongs to a global cluster.
Status CheckVolumeIsNoMember(const GlobalRecords& records, const std::string& volume);
/// Returns FailedPrecondition unless the global cluster can take another member.
Status CheckRoomForMember(const GlobalRecord& record);
/// Adds a member to the record `uuid`. The first one becomes the primary. Any other is a secondary
/// and loses its rows, which `may_replace_data` must allow.
Status AddGlobalMember(GlobalRecords& records, const std::string& uuid, const std::string& key,
                       GlobalMember member, bool may_replace_data);
Status DetachGlobalMember(GlobalRecord& record, const std::string& key, bool force);

}  // namespace sixfold::control
