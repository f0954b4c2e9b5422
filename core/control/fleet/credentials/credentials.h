// Credentials keeps the access keys and the secrets of all clusters. They belong to the first
// deployment of the configuration file. All methods run on the event loop's thread.
#pragma once

#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/config/rds_api_config.h"
#include "core/control/fleet/credentials/access_keys.h"
#include "core/control/fleet/credentials/secrets.h"
#include "core/control/store/resources/resource_store.h"

namespace sixfold::control {

struct ChangeSummary;

class Credentials {
 public:
  /// The references must outlive the object. `keys_file` is where the keys are published.
  Credentials(EventLoop& loop, const Clock& clock, ResourceStore& resources,
              const std::string& keys_file, const Config& file);

  /// Follows a change of the applied configuration, and describes the result in `summary`.
  void Apply(const Config& file, ChangeSummary* summary);

  AccessKeys& access_keys() { return keys_; }
  Secrets& secrets() { return secrets_; }

 private:
  AccessKeys keys_;
  Secrets secrets_;
  std::vector<AccessKey> file_keys_;
};

/// Warns someone who removes a key and applies the file to another deployment that it is still
/// valid.
void WarnOfUnappliedKeys(const Config& file, ChangeSummary* summary);

}  // namespace sixfold::control
