// Functions for the readers that auto scaling creates ("scaled readers").
//
// They are not listed in the operator's configuration file, only in its applied copy
// (ClusterConfig::AppliedConfigFile), which the child processes and the next sixfoldd read. They
// are recognized by their names, which other instances must not use while `auto_scaling` is set.
// Several hosts agree on the list through etcd.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// Returns true if `id` is "scaled-" followed by a number.
bool IsScaledName(std::string_view id);
/// Returns true if the cluster uses auto scaling and `id` is the name of a scaled reader.
bool IsScaledReader(const ClusterConfig& cluster, std::string_view id);
/// Returns the cluster's scaled readers, in configuration order.
std::vector<InstanceConfig> ScaledReaders(const ClusterConfig& cluster);

/// Checks the operator's configuration. Returns InvalidArgument if one of its instances has a name
/// that is reserved for scaled readers.
Status CheckReservedNames(const ClusterConfig& cluster);

/// Returns the configuration of a new scaled reader, in the AZ with the fewest instances and with
/// the lowest promotion priority. The ids in `taken` are not used. The AZs in `down` are avoided
/// unless all AZs are down.
InstanceConfig NextReader(const ClusterConfig& cluster, const std::set<std::string>& taken,
                          const std::set<std::string>& down = {});

/// Returns the validated configuration with its scaled readers replaced by `readers`. If that
/// changes the text, its comments are lost; only programs read the result.
StatusOr<Config> WithScaledReaders(const Config& config, const std::string& cluster_id,
                                   const std::vector<InstanceConfig>& readers);

/// Encodes the readers for etcd (docs/internals/formats/host-links.md). No readers yield an empty
/// string.
std::string EncodeReaders(const std::vector<InstanceConfig>& readers);
/// Parses the result of EncodeReaders(). Returns InvalidArgument if it is malformed.
StatusOr<std::vector<InstanceConfig>> ParseReaders(std::string_view text);

}  // namespace sixfold::control
