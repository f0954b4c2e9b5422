#include "cmd/sixfoldctl/doctor/support_bundle.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/aws/encryption/cluster_layout.h"
#include "core/base/clock.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/base/utc_time.h"
#include "core/cluster/release/release.h"
#include "core/control/store/state/preflight.h"

namespace sixfold::control {
namespace {

constexpr char kOmitted[] = "(omitted)";
/// The events of these categories describe only the states of processes and copies.
constexpr std::string_view kCategoriesWithMessages[] = {"availability", "failover", "scaling",
                                                        "serverless"};

bool IsNumberOrSwitch(const Json& value) {
  return value == "ON" || value == "OFF" ||
         (value.is_string() &&
          value.get<std::string>().find_first_not_of("0123456789.") == std::string::npos);
}

std::string WithoutRowKeys(std::string text) {
  constexpr char kDigits[] = "0123456789abcdef";
  constexpr size_t kShortestKeyDigits = 6;  // A shorter key has only a table and an index ID.
  for (size_t at = 0; (at = text.find_first_of(kDigits, at)) != text.npos;) {
    const size_t length = std::min(text.find_first_not_of(kDigits, at), text.size()) - at;
    // A key never starts a message, and is not a part of a UUID or of a timestamp.
    if (length >= kShortestKeyDigits && at > 0 && text[at - 1] != '-' && text[at - 1] != '.')
      text.replace(at, length, length, 'x');
    at += length;
  }
  return text;
}

void OmitUserText(Json& json) {
  if (json.is_string()) json = WithoutRowKeys(json);
  if (!json.is_structured()) return;
  for (const char* key : {"tags", "annotations"})
    if (json.contains(key)) json.erase(key);
  if (json.contains("parameters"))
    for (Json& value : json["parameters"])
      if (!IsNumberOrSwitch(value)) value = kOmitted;
  if (json.contains("category") &&
      !std::ranges::contains(kCategoriesWithMessages, json.value("category", "")))
    json["message"] = kOmitted;
  for (Json& member : json) OmitUserText(member);
}

Json BundleSection(const ClusterConfig& cluster, const std::string& path) {
  auto response = RequestJson(cluster, "GET", path);
  if (!response.ok()) return {{"error", MessageOf(response.status())}};
  return *std::move(response);
}

Json DescribeMachine(const ClusterConfig& cluster) {
  utsname system{};
  ::uname(&system);
  Json machine{{"kernel", system.release},
               {"architecture", system.machine},
               {"cpus", ::sysconf(_SC_NPROCESSORS_ONLN)},
               {"memory_bytes", ::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE)}};
  std::vector<std::string> directories = encryption::ConfiguredDirectories(cluster);
  directories.emplace_back(SharedMemoryDirectories::kMemoryParent);
  for (const std::string& path : directories)
    if (const auto bytes = AvailableBytesAt(path); bytes.ok())
      machine["directories"].push_back(
          {{"path", path}, {"type", FilesystemOf(path)}, {"available_bytes", *bytes}});
  return machine;
}

}  // namespace

Json CollectSupportBundle(const SelectedCluster& selected, const Json& checks) {
  const ClusterConfig& cluster = selected.cluster;
  Json bundle{{"created", FormatUtcTime(SystemClock().WallMicros())},
              {"release", ThisRelease().ToString()},
              {"checks", checks},
              {"machine", DescribeMachine(cluster)}};
  for (const std::string name : {"status", "disks", "upgrade", "os-metrics"})
    bundle[name] = BundleSection(cluster, "/v1/" + name);
  bundle["hosts"] = BundleSection(selected.owner, "/v1/hosts");
  bundle["configuration"] = BundleSection(selected.owner, "/v1/clusters/" + cluster.id);
  bundle["events"] = BundleSection(selected.owner, "/v1/event_history?cluster_id=" + cluster.id);
  OmitUserText(bundle);
  return bundle;
}

}  // namespace sixfold::control
