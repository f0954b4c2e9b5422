// Parts of a cluster's YAML that are read by a source of their own: `settings` and what they bound
// (cluster_settings_parse.cc), `auto_scaling` and size classes (auto_scaling_parse.cc).
#pragma once

#include <string>

#include "core/config/cluster_config.h"
#include "core/config/yaml_reader.h"

namespace sixfold {

Status ParseSettings(const YamlReader& yaml, const YamlReader::Place& place,
                     ClusterSettings* settings);

/// As many of type custom as the settings allow? `place` is the cluster's.
Status CheckCustomEndpoints(const YamlReader& yaml, const YamlReader::Place& place,
                            const ClusterConfig& cluster);

/// `class` of a mapping; none is "".
StatusOr<std::string> ParseSizeClass(const YamlReader& yaml, const YamlReader::Place& parent);

StatusOr<AutoScalingConfig> ParseAutoScaling(const YamlReader& yaml,
                                             const YamlReader::Place& place);

}  // namespace sixfold
