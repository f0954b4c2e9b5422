// CapacityControl does sixfoldd's part of scaling the instances of this host. Each serverless
// instance chooses its own capacity and publishes it in its status page. This class adjusts the
// instance's control group to that capacity or to a new class, and tells the readers in the
// failover tiers 0 and 1 to keep up with the writer, so that they can take over its load.
//
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

class Instance;
class Supervisor;

class CapacityControl {
 public:
  /// The arguments must outlive the object.
  CapacityControl(const ClusterConfig& config, Supervisor& supervisor)
      : config_(config), supervisor_(supervisor) {}

  /// Acts on the status pages that the instances have last read. `writer` is the writer's ID.
  void Poll(uint64_t now_ms, const std::string& writer);

 private:
  /// Holds what was last done for one process.
  struct Applied {
    uint64_t pid = 0;
    double acu = 0;
    double followed_acu = -1;  // Negative until the process has been told.
    uint64_t group_updated_ms = 0;
    uint64_t retry_ms = 0;  // The earliest time for the next request.
  };

  /// Returns the capacity that is equivalent to the writer's, or 0 if there is none.
  double WriterCapacity(const std::string& writer) const;
  void Follow(const Instance& instance, double acu, uint64_t now_ms);

  const ClusterConfig& config_;
  Supervisor& supervisor_;
  std::map<std::string, Applied> applied_;  // By instance ID.
};

}  // namespace sixfold::control
