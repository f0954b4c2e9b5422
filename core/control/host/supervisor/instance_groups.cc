#include "core/control/host/supervisor/instance_groups.h"

#include <algorithm>

#include "core/base/log.h"
#include "core/base/os/process_memory.h"
#include "core/cluster/topology/instance_status.h"

namespace sixfold::control {

/// Both memory limits include the size of the AZ's recent layer. Pages of shared memory are charged
/// to the group that touches them first and cannot be reclaimed, unlike the mapped pages of a base
/// store.
///
/// The hard limit of a serverless instance is that of its maximum capacity, so a late adjustment
/// cannot kill it. Only the limit above which the kernel evicts its cached pages follows the
/// current capacity. Neither limit is lowered into the memory that is in use.
///
/// The CPU limit is one more than the number of workers. The extra CPU serves the network and log
/// threads, so that a busy instance is not throttled in the middle of a commit.
GroupLimits GroupLimitsOf(const InstanceResources& resources, const InstanceFootprint& footprint,
                          uint64_t recent_bytes) {
  const uint64_t needed_bytes = footprint.used_bytes / 4 * 5 + recent_bytes;
  GroupLimits limits{.memory_bytes = std::max(resources.memory_bytes + recent_bytes,
                                              std::min(footprint.limit_bytes, needed_bytes)),
                     .cores = resources.workers + 1};
  if (!resources.range || footprint.acu == 0) return limits;
  limits.cores = WorkersOfCapacity(footprint.acu) + 1;
  limits.reclaim_above_bytes =
      std::max(MemoryBytesOfCapacity(footprint.acu) + recent_bytes, needed_bytes);
  return limits;
}

std::optional<GroupLimits> InstanceGroups::LimitsOf(const std::string& id,
                                                    const InstanceFootprint& footprint) const {
  const InstanceConfig* const instance = config_.FindInstance(id);
  if (instance == nullptr) return std::nullopt;
  const InstanceResources resources = ResourcesOf(config_, *instance);
  if (!resources.has_class) return std::nullopt;
  return GroupLimitsOf(resources, footprint, config_.settings.recent_bytes);
}

std::string InstanceGroups::CreateGroup(const std::string& id, const InstanceFootprint& footprint) {
  applied_.erase(id);
  const auto limits = LimitsOf(id, footprint);
  if (!limits) return groups_.control();
  applied_[id] = *limits;
  return groups_.Make(GroupName(id), *limits);
}

void InstanceGroups::MoveProcess(const std::string& id, uint64_t pid) {
  const std::string directory = CreateGroup(id, {.used_bytes = PrivateMemoryBytes(pid)});
  if (const Status entered = EnterGroup(directory, pid); !entered.ok())
    log::Warning("cannot move {} to its control group: {}", id, MessageOf(entered));
  if (!applied_.contains(id)) groups_.Remove(GroupName(id));  // It may have had a class before.
}

void InstanceGroups::AdoptProcesses(const std::map<std::string, ProcessIdentity>& recorded) {
  if (groups_.control().empty()) return;
  for (const auto& [name, identity] : recorded)
    if (topology::ProcessAlive(identity.pid, identity.start_time)) MoveProcess(name, identity.pid);
}

void InstanceGroups::Update(const std::string& id, uint64_t pid, double acu) {
  if (groups_.control().empty()) return;
  const auto applied = applied_.find(id);
  const bool has_group = applied != applied_.end();
  if (has_group != LimitsOf(id, {}).has_value()) return MoveProcess(id, pid);
  if (!has_group) return;
  const GroupLimits limits =
      *LimitsOf(id, {acu, PrivateMemoryBytes(pid), applied->second.memory_bytes});
  if (std::exchange(applied->second, limits) != limits) groups_.SetLimits(GroupName(id), limits);
}

void InstanceGroups::OnInstanceExit(const std::string& id) {
  applied_.erase(id);
  if (groups_.Remove(GroupName(id)))
    log::Warning(
        "{0}: killed by the kernel (out of memory) because it used more memory than its class or "
        "max_acu allows. Run `sixfoldctl instance modify {0} --class CLASS` or `sixfoldctl "
        "serverless set --max-acu N`",
        id);
}

}  // namespace sixfold::control
