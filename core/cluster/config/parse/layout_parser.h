// LayoutParser reads the keys of a cluster that say where its processes run: the AZs with their
// storage nodes, the host and the role of each instance, and their ports.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/parse/yaml_reader.h"

namespace sixfold {

class LayoutParser {
 public:
  using Location = YamlReader::Location;

  /// Prepares to complete `cluster`, whose hosts must have been parsed. The default ports are
  /// counted from `first_port`.
  LayoutParser(const YamlReader& yaml, uint64_t first_port, ClusterConfig* cluster)
      : yaml_(yaml), first_port_(first_port), cluster_(*cluster) {}

  /// Parses `azs` and `full_copies` of the cluster at `location`, and appends to `warnings`.
  Status ParseStorage(const Location& location, std::vector<std::string>* warnings);
  /// Parses `engine_mode`, and the `host`, `port`, `storage_access` and `writer` of each instance.
  /// The cluster's instances must have been parsed otherwise.
  Status ParseInstanceLayout(const Location& location);
  /// Verifies that the daemons of each host use distinct ports. Conflicts with the ports of
  /// endpoints are detected when those are opened.
  Status CheckPorts(const Location& location) const;

 private:
  Status ParseAz(const Location& location);
  Status ParseAdditionalNodes(const Location& location, AzConfig* az);
  /// Parses the keys that an AZ and an additional node have in common, except for the ports.
  StatusOr<StorageNodeConfig> ParseNode(const Location& location, std::string_view kind) const;
  StatusOr<std::vector<std::string>> ParseMounts(const Location& location,
                                                 const std::string& host) const;
  /// Parses `host`, which a single-host cluster must not set. Returns an empty string if the key is
  /// absent and not `required`.
  StatusOr<std::string> ParseHost(const Location& location, bool required) const;
  /// Parses a port, which only a multi-host cluster may set. If it is absent, returns the first
  /// port plus `default_offset` in a multi-host cluster and 0 otherwise.
  StatusOr<uint16_t> ParsePort(const Location& port, size_t default_offset) const;
  Status ParseInstance(const Location& location, size_t index);
  Status CheckHostAzs(const Location& location) const;

  const YamlReader& yaml_;
  const uint64_t first_port_;
  ClusterConfig& cluster_;
};

}  // namespace sixfold
