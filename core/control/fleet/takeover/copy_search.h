// CopySearch looks on the disks of this host for the copies of a run-time cluster that the store
// does not know. It examines each disk on a thread of its own, and gives up on one that hangs.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/json_struct.h"
#include "core/base/runtime/blocking_call.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/mount_specs.h"

namespace sixfold::control {

struct FoundMount {
  MountSpec spec;
  uint32_t copies = 0;
  std::string in_use;  // Explains who uses one of the copies, or is empty.
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FoundMount, spec, copies, in_use)

class CopySearch {
 public:
  using Done = std::function<void(const std::vector<FoundMount>& mounts)>;

  /// Searches the mounts of `first`, the deployment's first cluster. `done` runs later.
  CopySearch(EventLoop& loop, const ClusterConfig& first, const std::string& id, Done done);

  bool finished() const { return !timer_.active(); }

 private:
  struct Probe {
    BlockingCall call;
    std::shared_ptr<FoundMount> result = std::make_shared<FoundMount>();
  };

  void Poll();

  std::vector<Probe> probes_;
  std::vector<FoundMount> found_;
  Done done_;
  uint64_t waited_us_ = 0;
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
