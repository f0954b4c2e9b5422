#include "core/control/fleet/global/record_edits.h"

#include <algorithm>

#include "core/base/random.h"
#include "core/control/fleet/lifecycle/cluster_lifecycle.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxGlobalTextMapBytes = 16 << 10;  // Regions exchange the record every second.

Status CheckGlobalTextMap(std::string_view what, const TextMap& map) {
  size_t bytes = 0;
  for (const auto& [name, value] : map) bytes += name.size() + value.size();
  if (bytes <= kMaxGlobalTextMapBytes) return OkStatus();
  return InvalidArgument("the {} have more than {} bytes", what, kMaxGlobalTextMapBytes);
}

}  // namespace

Status ChangeGlobalSettings(GlobalRecords& records, const std::string& uuid,
                            const GlobalClusterChanges& changes) {
  GlobalSettings& settings = records.at(uuid).settings;
  if (changes.id) {
    RETURN_IF_ERROR(CheckIdentifier("global cluster ID", *changes.id));
    for (const auto& [other, record] : records)
      if (other != uuid && record.exists() && record.settings.id == *changes.id)
        return AlreadyExists("global cluster {} already exists; choose another ID", *changes.id);
  }
  settings = {settings.version + 1, changes.id.value_or(settings.id),
              changes.deletion_protection.value_or(settings.deletion_protection),
              changes.tags.value_or(settings.tags),
              changes.annotations.value_or(settings.annotations)};
  RETURN_IF_ERROR(CheckGlobalTextMap("tags", settings.tags));
  return CheckGlobalTextMap("annotations", settings.annotations);
}

Status MarkGlobalClusterDeleted(GlobalRecord& record, int64_t now_us) {
  if (record.settings.deletion_protection)
    return FailedPrecondition(
        "global cluster {0} has deletion protection; run `sixfoldctl global modify {0} "
        "--no-deletion-protection` first",
        record.settings.id);
  if (record.CountMembers() != 0)
    return FailedPrecondition(
        "global cluster {} still has members; remove them with `sixfoldctl global remove`",
        record.settings.id);
  record.deleted_us = now_us;
  record.settings = {record.settings.version + 1, record.settings.id};
  return OkStatus();
}

std::string NewMemberKey(const std::string& cluster) {
  SystemRandom random;
  return fmt::format("{}-{:08x}", cluster, random.Next64() >> 32);
}

Status CheckVolumeIsNoMember(const GlobalRecords& records, const std::string& volume) {
  for (const auto& [uuid, record] : records)
    for (const auto& [key, member] : record.members)
      if (member.live() && member.volume == volume)
        return FailedPrecondition(
            "cluster {0} is a member of global cluster {1}; run `sixfoldctl global remove {1} {0}` "
            "first",
            member.cluster, record.settings.id);
  return OkStatus();
}

Status CheckRoomForMember(const GlobalRecord& record) {
  if (record.CountMembers() > kMaxSecondaries)
    return FailedPrecondition("global cluster {} already has {} secondaries, which is the limit",
                              record.settings.id, kMaxSecondaries);
  const GlobalMember* const primary = record.FindMember(record.primary.member);
  if (record.CountMembers() != 0 && (primary == nullptr || primary->stage != MemberStage::kActive))
    return FailedPrecondition("global cluster {} has no primary", record.settings.id);
  return OkStatus();
}

Status AddGlobalMember(GlobalRecords& records, const std::string& uuid, const std::string& key,
                       GlobalMember member, bool may_replace_data) {
  GlobalRecord& record = records.at(uuid);
  if (!record.exists()) return NotFound("global cluster {} has been deleted", record.settings.id);
  RETURN_IF_ERROR(CheckVolumeIsNoMember(records, member.volume));
  RETURN_IF_ERROR(CheckRoomForMember(record));
  RETURN_IF_ERROR(CheckGlobalTextMap("annotations", member.annotations));
  if (record.CountMembers() == 0) {
    member.stage = MemberStage::kActive;
    member.founder = true;
    record.primary = {.term = record.primary.term + 1, .member = key, .founder = key};
  } else if (record.members.at(record.primary.member).encrypted && !member.encrypted) {
    return FailedPrecondition(
        "the primary is encrypted, so cluster {} must be encrypted too; name its master key with "
        "--key-file, --kms-key or --vault-key",
        member.cluster);
  } else if (!may_replace_data) {
    return FailedPrecondition(
        "as a secondary, cluster {} loses all its data and accounts. Confirm that with "
        "--replace-data (\"replace_data\": true in the API), or add a new cluster",
        member.cluster);
  }
  record.members[key] = std::move(member);
  return OkStatus();
}

Status DetachGlobalMember(GlobalRecord& record, const std::string& key, bool force) {
  GlobalMember& member = record.members.at(key);
  if (key == record.primary.member && record.CountMembers() > 1)
    return FailedPrecondition(
        "cluster {} is the primary; detach the secondaries first, or make one of them the primary",
        member.cluster);
  if (key == record.primary.previous && !record.primary.confirmed &&
      record.primary.change == PrimaryChange::kSwitchover)
    return FailedPrecondition("cluster {} is in a switchover; wait for that, or fail over",
                              member.cluster);
  member.stage_generation = std::max(member.stage_generation, record.primary.generation);
  member.stage = std::max(member.stage, force ? MemberStage::kRemoved : MemberStage::kDetaching);
  return OkStatus();
}

}  // namespace sixfold::control
