#include "core/control/host/supervisor/creation_times.h"

#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/disk/replace_file.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {
namespace {

std::string CreationTimesFile(const ClusterConfig& cluster) {
  return cluster.ControlDir() + "/created.json";
}

void StoreCreationTimes(const ClusterConfig& cluster, const CreationTimes& times) {
  nlohmann::json json{{"created_us", times.cluster_us}, {"instances", nlohmann::json::object()}};
  for (const auto& [id, instance] : times.instances)
    json["instances"][id] = {{"created_us", instance.created_us},
                             {"has_served", instance.has_served}};
  if (const Status stored = ReplaceFile(CreationTimesFile(cluster), FormatJson(json)); !stored.ok())
    log::Warning("cluster {}: cannot record the creation times: {}", cluster.id, MessageOf(stored));
}

}  // namespace

CreationTimes CreationTimes::Load(const ClusterConfig& cluster) {
  std::ifstream file(CreationTimesFile(cluster));
  if (!file) return {};
  try {
    const auto json = ParseJsonText(file);
    CreationTimes times{.cluster_us = json.at("created_us")};
    for (const auto& [id, instance] : json.at("instances").items())
      times.instances[id] = {instance.at("created_us"), instance.at("has_served")};
    return times;
  } catch (const nlohmann::json::exception&) {
    return {};
  }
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
  if (changed) StoreCreationTimes(cluster, *this);
}

}  // namespace sixfold::control
