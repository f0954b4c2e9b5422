// The readers that auto scaling makes. They are in nobody's YAML but in the copy of it that was
// applied last (ClusterConfig::AppliedConfigFile), which sixfoldd's children read, and the next
// sixfoldd. They are known by their names, which no instance of the YAML itself may have while it
// has `auto_scaling`. Several hosts agree on them in etcd.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/config/cluster_config.h"

namespace sixfold::control {

/// "scaled-" and a number.
bool IsScaledName(std::string_view id);
/// Is this instance of the cluster one of them?
bool IsScaledReader(const ClusterConfig& cluster, std::string_view id);
std::vector<InstanceConfig> ScaledReaders(const ClusterConfig& cluster);

/// Of a YAML as people write it: none of its instances has such a name.
Status CheckOwnNames(const ClusterConfig& cluster);

/// One more, in the AZ with the fewest instances, promoted last. `taken` are ids it must not have,
/// `down` AZs to be left out, unless all are.
InstanceConfig NextReader(const ClusterConfig& cluster, const std::set<std::string>& taken,
                          const std::set<std::string>& down = {});

/// The YAML with just these beside its own instances, checked. Its comments are lost where
/// something changes: only programs read it.
StatusOr<Config> WithScaledReaders(const Config& config, const std::string& cluster_id,
                                   const std::vector<InstanceConfig>& readers);

/// As hosts tell each other (docs/formats/host-links.md); "": none.
std::string EncodeReaders(const std::vector<InstanceConfig>& readers);
StatusOr<std::vector<InstanceConfig>> ParseReaders(std::string_view text);

}  // namespace sixfold::control
