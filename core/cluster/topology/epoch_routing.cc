#include "core/cluster/topology/epoch_routing.h"

#include "core/base/check.h"

namespace sixfold::topology {

MemberState MemberStateOf(const std::optional<InstanceStatus>& status) {
  if (status && status->state == InstanceState::kReady) return MemberState::kUp;
  if (status && status->state == InstanceState::kDraining) return MemberState::kDraining;
  return MemberState::kDown;
}

Topology FollowEpoch(Topology record, const Topology& previous,
                     const std::vector<std::optional<InstanceStatus>>& statuses) {
  CHECK_EQ(statuses.size(), record.members.size());
  if (previous.epoch > record.epoch) {
    record.epoch = previous.epoch;
    record.writer = record.Find(previous.writer) != nullptr ? previous.writer : "";
  }
  for (size_t i = 0; i < statuses.size(); ++i) {
    if (!statuses[i] || !statuses[i]->serves_as_writer() ||
        Epoch(statuses[i]->epoch) < record.epoch)
      continue;
    record.epoch = Epoch(statuses[i]->epoch);
    record.writer = record.members[i].id;
  }
  for (size_t i = 0; i < statuses.size(); ++i) {
    Member& member = record.members[i];
    const std::optional<InstanceStatus>& status = statuses[i];
    const bool has_role = status && status->role == InstanceRole::kWriter;
    if (member.id == record.writer && status && !has_role) {
      // A writer that the record marks as down is being upgraded, and will get its role back.
      if (member.state == MemberState::kDown) continue;
      record.writer.clear();
    }
    const bool may_be_stale = has_role && (member.id != record.writer || status->isolated);
    member.state = may_be_stale ? MemberState::kDown : MemberStateOf(status);
  }
  return record;
}

StatusOr<Topology> ReadRoutes(const std::string& topology_file) {
  ASSIGN_OR_RETURN(Topology record, ReadTopology(topology_file));
  StatusOr<Topology> routes = ReadTopology(RoutesFile(topology_file));
  if (routes.ok() && routes->epoch > record.epoch) return routes;
  return record;
}

}  // namespace sixfold::topology
