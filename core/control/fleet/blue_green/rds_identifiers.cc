#include "core/control/fleet/blue_green/rds_identifiers.h"

#include <absl/strings/ascii.h>

#include <set>

#include "core/control/store/spec/identifier_annotations.h"
#include "core/control/store/spec/scaled_readers.h"

namespace sixfold::control {
namespace {

constexpr size_t kMaxRdsIdentifierBytes = 63;

std::string RdsIdentifierOf(const auto& resource, const char* key, const std::string& suffix = "") {
  const auto found = resource.annotations.find(key);
  const std::string& name = found != resource.annotations.end() ? found->second : resource.id;
  return absl::AsciiStrToLower(name.substr(0, kMaxRdsIdentifierBytes - suffix.size())) + suffix;
}

}  // namespace

SpecValue SuffixedInstanceIdentifiers(const ClusterConfig& blue, const std::string& suffix) {
  SpecValue patch = SpecValue::object();
  for (const InstanceConfig& instance : blue.instances) {
    if (IsScaledReader(blue, instance.id)) continue;
    patch[instance.id]["annotations"][kInstanceIdentifierAnnotation] =
        RdsIdentifierOf(instance, kInstanceIdentifierAnnotation, suffix);
  }
  return patch;
}

void TakeRdsIdentifiers(const ClusterConfig& from, const std::string& suffix, ClusterSpec& spec) {
  const std::string identifier = RdsIdentifierOf(from, kClusterIdentifierAnnotation, suffix);
  spec.Patch({{"annotations", {{kClusterIdentifierAnnotation, identifier}}}});
  const SpecValue instances = SuffixedInstanceIdentifiers(from, suffix);
  for (const auto& [id, patch] : instances.items()) spec.PatchEntry("instances", id, patch);
}

std::string UnusedOldSuffix(const SpecCatalog& specs, const ClusterConfig& production) {
  std::set<std::string> used;
  for (const std::string& id : specs.Ids())
    if (const auto cluster = specs.Find(id); cluster.ok())
      used.insert(RdsIdentifierOf((*cluster)->config, kClusterIdentifierAnnotation));
  for (size_t number = 1;; ++number) {
    const std::string suffix = fmt::format("-old{}", number);
    if (!used.contains(RdsIdentifierOf(production, kClusterIdentifierAnnotation, suffix)))
      return suffix;
  }
}

}  // namespace sixfold::control
