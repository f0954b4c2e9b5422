#include "core/control/host/supervisor/creation_times.h"

#include "core/base/disk/disk_guard.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/text_file.h"
#include "core/base/log.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(CreationTimes::OfInstance, created_us, has_served)

JSON_STRUCT(CreationTimes) {
  JSON_REQUIRED(instances);
  json.Required("created_us", value.cluster_us);
}

namespace {

std::string CreationTimesFile(const ClusterConfig& cluster) {
  return cluster.ControlDir() + "/created.json";
}

}  // namespace

CreationTimes CreationTimes::Load(const ClusterConfig& cluster) {
  const std::string path = CreationTimesFile(cluster);
  return ParseStruct<CreationTimes>(ReadTextFile(path).value_or(""), path)
      .value_or(CreationTimes());
}

void CreationTimes::Update(const ClusterConfig& cluster, const InstanceList& current, bool serving,
                           int64_t now_us) {
  bool changed = cluster_us == 0;
  if (changed) cluster_us = now_us;
  for (const auto& instance : current) {
    const auto [entry, added] = instances.try_emplace(instance->id(), OfInstance{now_us});
    const bool begins = !entry->second.has_served && serving && instance->ready();
    entry->second.has_served |= begins;
    changed |= added || begins;
  }
  if (instances.size() != current.size()) {
    std::erase_if(instances, [&](const auto& entry) { return !current.Find(entry.first); });
    changed = true;
  }
  if (!changed) return;
  const std::string path = CreationTimesFile(cluster);
  const Status stored =
      AccessDiskLater(path, std::bind_front(UpdateTextFile, path, EncodeStruct(*this)));
  if (!stored.ok())
    log::Warning("cluster {}: cannot record the creation times: {}", cluster.id, MessageOf(stored));
}

}  // namespace sixfold::control
