// ConfigCache holds the parsed configurations of clusters, so that describing hundreds of them does
// not parse hundreds of files. An entry is valid while its file has the same contents.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/control/lifecycle/cluster_definition.h"

namespace sixfold::control {

struct DescribedConfig {
  explicit DescribedConfig(DefinedCluster defined);

  DefinedCluster cluster;
  /// The object `ClusterConfig` of docs/openapi.yaml. It contains no passwords or keys.
  std::string json;
};

class ConfigCache {
 public:
  using Entry = std::shared_ptr<const DescribedConfig>;

  /// Returns the configuration of cluster `id`, and calls `load` if `file` has changed.
  StatusOr<Entry> Get(const std::string& id, const std::string& file,
                      const std::function<StatusOr<DefinedCluster>()>& load);
  void Forget(const std::string& id) { entries_.erase(id); }

 private:
  std::map<std::string, Entry> entries_;  // By cluster ID.
};

}  // namespace sixfold::control
