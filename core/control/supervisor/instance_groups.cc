#include "core/control/supervisor/instance_groups.h"

#include "core/base/log.h"
#include "core/config/size_class.h"
#include "core/control/supervisor/control_groups.h"
#include "core/topology/instance_status.h"

namespace sixfold::control {

/// Creates the group for an instance and returns its directory.
///
/// The memory limit is that of the size class plus the size of the AZ's recent layer. Pages of
/// shared memory are charged to the group that touches them first and cannot be reclaimed, unlike
/// the mapped pages of a base store.
///
/// The CPU limit is one more than the number of workers. The extra CPU serves the network and log
/// threads, so that a busy instance is not throttled in the middle of a commit.
std::string InstanceGroups::GroupOf(const std::string& id, const std::string& size_class) const {
  const std::string name = id + "@" + config_.id;
  if (const SizeClass* const size = FindSizeClass(size_class); size != nullptr)
    return groups_.Make(name,
                        {size->memory_bytes + config_.settings.recent_bytes, size->workers + 1});
  groups_.Remove(name);  // The instance may have had a size class before.
  return groups_.control();
}

std::string InstanceGroups::CreateForInstance(const std::string& id) const {
  const InstanceConfig* const instance = config_.FindInstance(id);
  const std::string size_class = instance == nullptr ? "" : instance->size_class;
  const std::string key = "class/" + id;
  const auto known = state_.Get(key);
  if (!known.ok() || *known != size_class)
    if (const Status put = state_.Put(key, size_class); !put.ok())
      log::Warning("cannot record the size class of {}: {}", id, MessageOf(put));
  return GroupOf(id, size_class);
}

void InstanceGroups::AdoptProcesses(const std::map<std::string, ProcessIdentity>& recorded) const {
  if (groups_.control().empty()) return;
  for (const auto& [name, identity] : recorded) {
    if (!topology::ProcessAlive(identity.pid, identity.start_time)) continue;
    const InstanceConfig* const instance = config_.FindInstance(name);
    std::string size_class = instance == nullptr ? "" : instance->size_class;
    if (const auto known = state_.Get("class/" + name); known.ok() && *known) size_class = **known;
    if (const Status entered = EnterGroup(GroupOf(name, size_class), identity.pid); !entered.ok())
      log::Warning("cannot move {} to its control group: {}", name, MessageOf(entered));
  }
}

void InstanceGroups::OnInstanceExit(const std::string& id) const {
  if (groups_.Remove(id + "@" + config_.id))
    log::Warning(
        "{}: killed by the kernel (out of memory) because it used more memory than its size class "
        "allows. "
        "To choose a larger class, run `sixfoldctl instance change {} --class CLASS`",
        id, id);
}

}  // namespace sixfold::control
