#include "core/control/reconfigure/scaled_readers.h"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

using Json = nlohmann::json;

namespace {

constexpr std::string_view kScaledPrefix = "scaled-";
constexpr uint32_t kLastTier = 15;
// Scaled readers take ports from this far above the first host's port, which is above the default
// ports of the configured instances.
constexpr uint16_t kScaledPortOffset = 30;

std::string YamlWithReaders(const std::string& text, const std::string& cluster_id,
                            const std::vector<InstanceConfig>& readers) {
  YAML::Node root = YAML::Load(text);
  YAML::Node clusters = root["clusters"];
  for (size_t i = 0; i < clusters.size(); ++i) {
    YAML::Node cluster = clusters[i];
    if (cluster["id"].Scalar() != cluster_id) continue;
    const YAML::Node before = cluster["instances"];
    YAML::Node instances(YAML::NodeType::Sequence);
    for (size_t n = 0; n < before.size(); ++n)
      if (!IsScaledName(before[n]["id"].Scalar())) instances.push_back(before[n]);
    for (const InstanceConfig& reader : readers) {
      YAML::Node entry(YAML::NodeType::Map);
      entry["id"] = reader.id;
      entry["az"] = reader.az;
      if (!reader.host.empty()) entry["host"] = reader.host;
      entry["tier"] = reader.tier;
      if (reader.port != 0) entry["port"] = reader.port;
      if (!reader.size_class.empty()) entry["class"] = reader.size_class;
      instances.push_back(entry);
    }
    cluster["instances"] = instances;
  }
  return YAML::Dump(root);
}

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

Status CheckReservedNames(const ClusterConfig& cluster) {
  const auto scaled = ScaledReaders(cluster);
  if (scaled.empty()) return OkStatus();
  return InvalidArgument(
      "cluster {}: instance {} has a name that is reserved for auto_scaling readers; choose "
      "another name",
      cluster.id, scaled[0].id);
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

StatusOr<Config> WithScaledReaders(const Config& config, const std::string& cluster_id,
                                   const std::vector<InstanceConfig>& readers) {
  ASSIGN_OR_RETURN(const ClusterConfig cluster, config.Cluster(cluster_id));
  if (ScaledReaders(cluster) == readers) return config;
  std::string text;
  try {
    text = YamlWithReaders(config.text, cluster_id, readers);
  } catch (const YAML::Exception& error) {
    return Internal("cannot add the auto scaling readers to {}: {}", config.path, error.what());
  }
  std::error_code error;
  auto changed = ParseConfig(text, config.path, std::filesystem::current_path(error).string(),
                             MissingPassword::kIgnore);
  if (!changed.ok()) return WithContext(changed.status(), "after adding the auto scaling readers");
  return changed;
}

std::string EncodeReaders(const std::vector<InstanceConfig>& readers) {
  if (readers.empty()) return "";
  Json list = Json::array();
  for (const InstanceConfig& reader : readers)
    list.push_back(Json{{"id", reader.id},
                        {"az", reader.az},
                        {"host", reader.host},
                        {"tier", reader.tier},
                        {"port", reader.port},
                        {"class", reader.size_class}});
  return FormatJson(list);
}

StatusOr<std::vector<InstanceConfig>> ParseReaders(std::string_view text) {
  std::vector<InstanceConfig> readers;
  if (text.empty()) return readers;
  try {
    for (const Json& entry : ParseJsonText(text)) {
      InstanceConfig reader;
      reader.id = entry.at("id").get<std::string>();
      reader.az = entry.at("az").get<std::string>();
      reader.host = entry.value("host", "");
      reader.tier = entry.at("tier").get<uint32_t>();
      reader.port = entry.at("port").get<uint16_t>();
      reader.size_class = entry.at("class").get<std::string>();
      readers.push_back(std::move(reader));
    }
  } catch (const Json::exception& error) {
    return InvalidArgument("malformed list of auto scaling readers: {}", error.what());
  }
  return readers;
}

}  // namespace sixfold::control
