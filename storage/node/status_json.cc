#include "storage/node/status_json.h"

#include "core/base/json_text.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/cluster/messages/storage_status.h"
#include "storage/node/disk/disk_space_monitor.h"
#include "storage/node/state/mounts.h"

namespace sixfold::storage {

std::string_view NodeStatus::StateOf(const CopySlot& slot) const {
  if (HasEmptyMount(slot)) return "empty";
  if (slot.offline && !slot.failure.ok()) return "failed";
  if (slot.offline) return slot.detached() ? "detached" : "leaving";
  if (slot.host == nullptr) return "empty";
  if (!slot.host->health().ok()) return "failed";
  if (slot.rebuilding ||
      (votes && slot.host->state().membership_state() == MembershipState::kRebuilding))
    return "rebuilding";
  if (const CopyReport report = slot.host->Report();
      votes && report.membership.IsVacant(report.place))
    return "rebuilding";  // It was declared lost and has not been admitted again.
  if (slot.space.full()) return "full";
  if (slot.host->log_is_incomplete()) return "behind";
  return slot.host->state().acknowledged() < vdl ? "behind" : "ok";
}

namespace {

/// Returns an explanation of the copy's state for the operator, or "" if there is no problem.
std::string ReasonOf(const CopySlot& slot) {
  if (!slot.failure.ok()) return std::string(MessageOf(slot.failure));
  if (slot.host == nullptr) return slot.offline ? "" : slot.blocked_reason;
  if (!slot.host->health().ok()) return std::string(MessageOf(slot.host->health()));
  if (!slot.deleted_segment.empty()) {
    return fmt::format(
        "log segment {} was deleted. Do not stop the cluster: detach and attach copy {} to fetch "
        "its log again",
        slot.deleted_segment, slot.id());
  }
  if (slot.space.full()) return DescribeFullDisk(slot);
  if (slot.host->log_is_incomplete()) return DescribeIncompleteLog(*slot.host);
  if (!slot.host->log().room().ok()) return std::string(MessageOf(slot.host->log().room()));
  return slot.blocked_reason;
}

/// Describes the newest membership record that a copy of the AZ knows.
messages::MembershipStatus NewestMembershipOf(const NodeStatus& status) {
  Membership newest;
  for (const CopySlot* slot : status.slots) {
    if (slot->host != nullptr && slot->host->state().membership().NewerThan(newest))
      newest = slot->host->state().membership();
  }
  const auto ids = [](const std::vector<CopyId>& places) {
    std::vector<uint64_t> list;
    for (const CopyId copy : places) list.push_back(copy.value());
    return list;
  };
  return {.epoch = newest.epoch.value(),
          .version = newest.version,
          .members = ids(newest.members),
          .next = ids(newest.next),
          .write_quorum = WriteQuorumOf(newest.members)};
}

/// Describes the origin of a restored or cloned volume. Returns nothing for any other volume.
std::optional<messages::LineageStatus> DescribeLineage(const Lineage& lineage) {
  if (lineage == Lineage()) return std::nullopt;
  return messages::LineageStatus{.parent_volume_id = lineage.parent.ToString(),
                                 .fork_lsn = lineage.fork_lsn.value(),
                                 .fork_epoch = lineage.fork_epoch.value(),
                                 .fork_time_us = lineage.fork_time_us};
}

std::vector<messages::DiskStatus> DescribeDisks(const std::vector<DiskStatus>& disks) {
  std::vector<messages::DiskStatus> list;
  for (const DiskStatus& disk : disks) {
    list.push_back({.path = disk.path,
                    .state = disk.state,
                    .reason = disk.reason,
                    .holds_log = disk.holds_log,
                    .copies = disk.copies,
                    .settled = disk.settled,
                    .groups = disk.usage.groups,
                    .bytes = disk.usage.bytes,
                    .available_bytes = disk.space.available_bytes,
                    .total_bytes = disk.space.total_bytes});
  }
  return list;
}

}  // namespace

std::string EncodeNodeStatus(const NodeStatus& status) {
  std::vector<messages::CopyStatus> copies;
  // These totals come from the copy that has completed the most splits and merges.
  uint64_t bytes = 0, group_changes = 0;
  size_t groups = 0;
  for (const CopySlot* slot : status.slots) {
    messages::CopyStatus copy{.id = slot->id().value(),
                              .az = status.az,
                              .path = slot->directory,
                              .state = std::string(status.StateOf(*slot)),
                              .reason = ReasonOf(*slot),
                              .corruptions_found = slot->corruptions_found,
                              .corruptions_repaired = slot->corruptions_repaired};
    if (slot->host != nullptr) {
      const CopyState& state = slot->host->state();
      copy.durable_lsn = state.acknowledged().value();
      copy.applied_lsn = std::min(state.applicable(), status.recent_applied).value();
      copy.base_lsn = slot->host->base_applied().value();
      copy.log_only = slot->log_only();
      copy.log_start_lsn = slot->host->log().start().value();
      copy.log_bytes = slot->host->log().bytes_on_disk();
      copy.epoch = state.promised().value();
      copy.members = state.membership().version;
      copy.member = state.membership().Contains(state.copy());
      copy.log_full = !slot->host->log().room().ok() && slot->host->log().writes_waiting() > 0;
    }
    if (slot->serves()) {
      const GroupMap& map = slot->base->map();
      copy.groups = map.size();
      copy.runs = slot->base->totals().runs;
      copy.run_bytes = slot->base->totals().run_bytes;
      copy.layers = slot->layers.layers;
      copy.shared_bytes = slot->layers.shared_bytes;
      copy.private_bytes = slot->layers.private_bytes;
      copy.splitting = slot->base->has_pending_splits();
      const auto size = slot->base->Bytes();
      if (size.ok() && (groups == 0 || map.changes() > group_changes)) {
        bytes = *size;
        groups = map.size();
        group_changes = map.changes();
      }
    }
    copies.push_back(std::move(copy));
  }
  return EncodeStruct(messages::StorageStatus{.az = status.az,
                                              .volume_id = status.volume.ToString(),
                                              .epoch = status.epoch.value(),
                                              .vdl = status.vdl.value(),
                                              .bytes = bytes,
                                              .groups = groups,
                                              .group_changes = group_changes,
                                              .readable = status.readable,
                                              .apply_lag_ms = status.apply.lag_ms,
                                              .apply_stalled_ms = status.apply.stalled_ms,
                                              .backpressure_ms = status.apply.backpressure_ms,
                                              .apply_error = status.apply.error,
                                              .membership = NewestMembershipOf(status),
                                              .warnings = status.warnings,
                                              .copies = std::move(copies),
                                              .disks = DescribeDisks(status.disks),
                                              .moved_bytes = status.moved_bytes,
                                              .moved_groups = status.moved_groups,
                                              .placement = ParseJsonText(status.placement_json),
                                              .lineage = DescribeLineage(status.lineage),
                                              .applied_lsn = status.recent_applied.value(),
                                              .archived_lsn = status.archived.value(),
                                              .recent_bytes = status.recent_bytes,
                                              .recent_limit_bytes = status.recent_limit_bytes,
                                              .recent_on_disk = status.recent_on_disk,
                                              .log_checks = status.log_checks,
                                              .row_checks = status.row_checks});
}

std::string EncodeCopyHashes(const std::vector<CopyHash>& hashes, bool has_log_only) {
  std::vector<messages::HashedCopy> copies;
  for (const CopyHash& each : hashes) {
    messages::HashedCopy copy{each.copy.value(), each.base_lsn.value()};
    if (!each.keys.begin.empty()) copy.begin = ToHex(each.keys.begin);
    if (!each.keys.end.empty()) copy.end = ToHex(each.keys.end);
    if (each.hash.ok()) {
      copy.hash = fmt::format("{:016x}", *each.hash);
    } else {
      copy.error = ToString(each.hash.status());
    }
    copies.push_back(std::move(copy));
  }
  return EncodeStruct(messages::HashResult{std::move(copies), has_log_only});
}

}  // namespace sixfold::storage
