#include "core/control/fleet/growth/growth_steps.h"

#include <algorithm>

namespace sixfold::control {

GrowthStep NextGrowthStep(Growth growth, const ClusterConfig& cluster, const std::string& writer) {
  if (!std::exchange(growth.former_copies, {}).empty()) return {GrowthStep::kDeleteCopies, growth};
  if (!growth.unmoved_azs.empty()) {
    growth.former_copies.insert(growth.unmoved_azs.extract(growth.unmoved_azs.begin()));
    return {GrowthStep::kMove, growth};
  }
  std::set<std::string> unmoved;
  for (const InstanceConfig& instance : cluster.instances)
    if (cluster.FindAz(instance.az)->host != growth.host &&
        !growth.moved_instances.contains(instance.id))
      unmoved.insert(instance.id);
  if (unmoved.empty()) return {GrowthStep::kMove, Growth()};
  if (cluster.instances.size() > 1) unmoved.erase(writer);
  growth.moved_instances.insert(unmoved.begin(), unmoved.end());
  return {unmoved.empty() ? GrowthStep::kFailOver : GrowthStep::kMove, growth};
}

uint64_t RemainingGrowthSteps(const Growth& growth) {
  return 2 * growth.unmoved_azs.size() + growth.former_copies.size() + growth.active();
}

Status CheckCopiesAreAdmitted(const std::vector<messages::StorageStatus>& azs) {
  constexpr size_t kMembers = 6;
  std::vector<uint64_t> copies;
  for (const messages::StorageStatus& az : azs) {
    for (const messages::CopyStatus& copy : az.copies) {
      if (copy.state != "ok" || !copy.member || copy.members != az.membership.version)
        return Unavailable("copy {} in {} is not a current member yet", copy.id, az.az);
      copies.push_back(copy.id);
    }
  }
  const auto agrees = [&](const messages::StorageStatus& az) {
    return az.membership.next.empty() && std::ranges::is_permutation(az.membership.members, copies);
  };
  if (copies.size() == kMembers && std::ranges::all_of(azs, agrees)) return OkStatus();
  return Unavailable("the AZs do not agree on six copies yet");
}

}  // namespace sixfold::control
