#include "core/control/store/spec/scaled_readers.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

namespace sixfold::control {

namespace {

constexpr std::string_view kScaledPrefix = "scaled-";
constexpr uint32_t kLastTier = 15;
// Scaled readers take ports from this far above the first host's port, which is above the default
// ports of the configured instances.
constexpr uint16_t kScaledPortOffset = 30;

}  // namespace

bool IsScaledName(std::string_view id) {
  return id.starts_with(kScaledPrefix) && id.size() > kScaledPrefix.size() &&
         id.find_first_not_of("0123456789", kScaledPrefix.size()) == id.npos;
}

bool IsScaledReader(const ClusterConfig& cluster, std::string_view id) {
  return cluster.auto_scaling && IsScaledName(id);
}

std::vector<InstanceConfig> ScaledReaders(const ClusterConfig& cluster) {
  std::vector<InstanceConfig> readers;
  for (const InstanceConfig& instance : cluster.instances)
    if (IsScaledReader(cluster, instance.id)) readers.push_back(instance);
  return readers;
}

Status CheckReservedNames(const ClusterSpec& spec) {
  for (const SpecValue& entry : spec["instances"]) {
    if (spec["auto_scaling"].is_null() || !IsScaledName(NameOfEntry(entry))) continue;
    return InvalidArgument(
        "instance {} has a name that is reserved for auto_scaling readers; choose another name",
        NameOfEntry(entry));
  }
  return OkStatus();
}

InstanceConfig NextReader(const ClusterConfig& cluster, const std::set<std::string>& taken,
                          const std::set<std::string>& down) {
  InstanceConfig reader;
  for (uint16_t n = 1; reader.id.empty(); ++n) {
    const std::string id = fmt::format("{}{}", kScaledPrefix, n);
    if (cluster.FindInstance(id) != nullptr || taken.contains(id)) continue;
    reader.id = id;
    if (cluster.is_multi_host())
      reader.port = static_cast<uint16_t>(cluster.hosts[0].port + kScaledPortOffset + n);
  }
  std::map<std::string, size_t> instances;
  for (const InstanceConfig& instance : cluster.instances) ++instances[instance.az];
  const auto rank = [&](const AzConfig& az) {
    return std::pair(down.contains(az.name), instances[az.name]);
  };
  const auto fewest =
      std::min_element(cluster.azs.begin(), cluster.azs.end(),
                       [&](const AzConfig& a, const AzConfig& b) { return rank(a) < rank(b); });
  reader.az = fewest->name;
  reader.tier = kLastTier;
  if (cluster.auto_scaling) reader.size_class = cluster.auto_scaling->size_class;
  return reader;
}

void SetScaledReaders(ClusterSpec& spec, const std::vector<InstanceConfig>& readers) {
  if (spec["auto_scaling"].is_null()) return;
  SpecValue instances = SpecValue::array();
  for (const SpecValue& entry : spec["instances"])
    if (!IsScaledName(NameOfEntry(entry))) instances.push_back(entry);
  for (const InstanceConfig& reader : readers) {
    if (instances.size() >= kMaxInstances) break;
    if (!reader.host.empty() && MemberOf(spec["hosts"], reader.host).is_null()) continue;
    SpecValue entry{{"id", reader.id}, {"az", reader.az}, {"tier", reader.tier}};
    if (!reader.host.empty()) entry["host"] = reader.host;
    if (reader.port != 0) entry["port"] = reader.port;
    if (!reader.size_class.empty()) entry["class"] = reader.size_class;
    instances.push_back(std::move(entry));
  }
  spec.Set("instances", instances);
}

}  // namespace sixfold::control
