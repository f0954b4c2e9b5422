// Credentials combines the parts that one cluster needs for IAM authentication and the Data API.
// Every cluster publishes its own settings. The first cluster of the configuration file also keeps
// the access keys and the secrets of all clusters.
//
// All methods run on the event loop's thread.
#pragma once

#include <optional>
#include <string>

#include "core/control/fleet/credentials/access_keys.h"
#include "core/control/fleet/credentials/cluster_access.h"
#include "core/control/fleet/credentials/secrets.h"

namespace sixfold::control {

struct ChangeSummary;

class Credentials {
 public:
  struct Dependencies {
    EventLoop& loop;
    const Clock& clock;
    const ClusterConfig& config;
    const EndpointSockets& sockets;
    ResourceStore& resources;
  };

  /// Publishes the applied configuration. The dependencies must outlive the object. `keys_file` is
  /// topology::AccessKeysFile() of the first cluster.
  Credentials(const Dependencies& dependencies, const std::string& keys_file);

  /// Follows a change of the applied configuration, and describes the result in `summary`.
  void Apply(const Config& file, ChangeSummary* summary);

  /// These two return null except in the first cluster.
  AccessKeys* access_keys() { return keys_ ? &*keys_ : nullptr; }
  Secrets* secrets() { return secrets_ ? &*secrets_ : nullptr; }

 private:
  ClusterAccessPublisher access_;
  std::optional<AccessKeys> keys_;
  std::optional<Secrets> secrets_;
  std::vector<AccessKey> file_keys_;
};

}  // namespace sixfold::control
