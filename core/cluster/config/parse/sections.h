// Declares the parsers of the configuration sections that have their own source files. All of them
// return InvalidArgument with the file, line and key of the first error.
#pragma once

#include <string>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/parse/yaml_reader.h"

namespace sixfold {

/// Parses the `settings` mapping at `location`. Settings that it omits keep their values.
Status ParseSettings(const YamlReader& yaml, const YamlReader::Location& location,
                     ClusterSettings* settings);

/// Verifies that the cluster at `location` has at most `max_custom_endpoints` custom endpoints.
Status CheckCustomEndpoints(const YamlReader& yaml, const YamlReader::Location& location,
                            const ClusterConfig& cluster);

/// Returns the size class named by the `class` key of `parent`, or an empty string if the key is
/// absent.
StatusOr<std::string> ParseSizeClass(const YamlReader& yaml, const YamlReader::Location& parent);

/// Parses the `auto_scaling` mapping at `location`.
StatusOr<AutoScalingConfig> ParseAutoScaling(const YamlReader& yaml,
                                             const YamlReader::Location& location);

/// Parses the `serverless` mapping at `location`.
StatusOr<ServerlessConfig> ParseServerless(const YamlReader& yaml,
                                           const YamlReader::Location& location);

/// Parses the `rds_api` mapping at `location`, whose address is `listen`. File names are returned
/// as they are written.
StatusOr<RdsApiConfig> ParseRdsApi(const YamlReader& yaml, const YamlReader::Location& location,
                                   const ListenAddress& listen);

/// Parses the `region` mapping at `location`, whose address is `listen`. File names are returned as
/// they are written.
StatusOr<RegionConfig> ParseRegion(const YamlReader& yaml, const YamlReader::Location& location,
                                   const ListenAddress& listen);

/// Parses `aws`, `encryption`, `cloudwatch` and `event_subscriptions` of the cluster at `location`.
/// File names are returned as they are written.
Status ParseServiceSections(const YamlReader& yaml, const YamlReader::Location& location,
                            ClusterConfig* cluster);

/// Parses `backup`, `runtime_clusters` and `deletion_protection` of the cluster at
/// `location`, whose `data_dir` and `hosts` must have been parsed.
Status ParseBackupSections(const YamlReader& yaml, const YamlReader::Location& location,
                           ClusterConfig* cluster);

}  // namespace sixfold
