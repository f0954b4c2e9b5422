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

/// Parses the `rds_api` mapping at `location`.
StatusOr<RdsApiConfig> ParseRdsApi(const YamlReader& yaml, const YamlReader::Location& location);

/// Parses the optional `region` mapping at `location`.
StatusOr<RegionConfig> ParseRegion(const YamlReader& yaml, const YamlReader::Location& location);

/// Parses `hosts`, `first_port`, `tls` and `etcd` of the cluster at `location`. Returns the port
/// from which the default ports are counted.
StatusOr<uint64_t> ParseHosts(const YamlReader& yaml, const YamlReader::Location& location,
                              ClusterConfig* cluster);

/// Parses `endpoints` of the cluster at `location`, whose instances must have been parsed.
Status ParseEndpoints(const YamlReader& yaml, const YamlReader::Location& location,
                      ClusterConfig* cluster);

/// Parses `aws`, `encryption`, `cloudwatch` and `event_subscriptions` of the cluster at `location`.
/// File names are returned as they are written.
Status ParseServiceSections(const YamlReader& yaml, const YamlReader::Location& location,
                            ClusterConfig* cluster);

/// Parses `backup`, `runtime_clusters` and `deletion_protection` of the cluster at
/// `location`, whose `data_dir` and `hosts` must have been parsed.
Status ParseBackupSections(const YamlReader& yaml, const YamlReader::Location& location,
                           ClusterConfig* cluster);

/// Parses the optional `parameters` of `parent`, and checks only the syntax of the names. The
/// instances alone know which system variables exist and which values they accept.
StatusOr<TextMap> ParseParameters(const YamlReader& yaml, const YamlReader::Location& parent);

/// Parses the optional `tags` of `parent`.
StatusOr<TextMap> ParseTags(const YamlReader& yaml, const YamlReader::Location& parent);

/// Parses the optional `annotations` of `parent`.
StatusOr<TextMap> ParseAnnotations(const YamlReader& yaml, const YamlReader::Location& parent);

/// Parses a required key whose value is "host:port" or "unix:/path".
StatusOr<ListenAddress> ParseListenAddress(const YamlReader& yaml,
                                           const YamlReader::Location& parent, const char* key);

/// Parses the required `tls` of `parent`. The error for its absence says that `parties`, such as
/// "hosts", communicate over TLS.
StatusOr<TlsFiles> ParseTlsFiles(const YamlReader& yaml, const YamlReader::Location& parent,
                                 std::string_view parties);

}  // namespace sixfold
