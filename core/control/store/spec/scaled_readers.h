// Functions for the readers that auto scaling creates ("scaled readers").
//
// They are instances in the spec, but no configuration file lists them. They
// are recognized by their names, which other instances must not use while `auto_scaling` is set.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

/// Returns true if `id` is "scaled-" followed by a number.
bool IsScaledName(std::string_view id);
/// Returns true if the cluster uses auto scaling and `id` is the name of a scaled reader.
bool IsScaledReader(const ClusterConfig& cluster, std::string_view id);
/// Returns the cluster's scaled readers, in configuration order.
std::vector<InstanceConfig> ScaledReaders(const ClusterConfig& cluster);

/// Checks the operator's configuration. Returns InvalidArgument if one of its instances has a name
/// that is reserved for scaled readers.
Status CheckReservedNames(const ClusterSpec& spec);

/// Returns the configuration of a new scaled reader, in the AZ with the fewest instances and with
/// the lowest promotion priority. The ids in `taken` are not used. The AZs in `down` are avoided
/// unless all AZs are down.
InstanceConfig NextReader(const ClusterConfig& cluster, const std::set<std::string>& taken,
                          const std::set<std::string>& down = {});

/// Replaces the scaled readers of a spec, as far as the limit on instances allows. Omits readers
/// whose hosts it lacks, and does nothing if it has no auto scaling.
void SetScaledReaders(ClusterSpec& spec, const std::vector<InstanceConfig>& readers);

}  // namespace sixfold::control
