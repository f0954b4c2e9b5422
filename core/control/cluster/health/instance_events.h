// InstanceEvents records failovers, and the creation, restart and deletion of instances. It derives
// them from the state of the cluster rather than from requests, so every host records them,
// whatever caused them. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/control/host/supervisor/instance_list.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {

class InstanceEvents {
 public:
  /// The references must outlive the object. The instances that exist now do not count as new.
  /// The instance with the ID `hidden` has no events.
  InstanceEvents(EventHistory& events, std::string cluster, const InstanceList& instances,
                 std::string hidden);

  /// Records what has changed since the last call. `writer` is empty while there is none.
  void Poll(const std::string& writer);
  /// Forgets the processes and the writer, so that a resume from a pause has no events of its own.
  void ForgetProcesses();

 private:
  struct Seen {
    bool is_new = false;  // The instance has been added and has not been ready yet.
    uint64_t pid = 0;     // The process that was last ready, or 0.
  };

  void CheckInstance(const Instance& instance);
  void CheckWriter(const std::string& writer);

  EventHistory& events_;
  const std::string cluster_;
  const InstanceList& instances_;
  const std::string hidden_;
  std::map<std::string, Seen> seen_;  // By instance ID.
  std::string last_writer_;
};

}  // namespace sixfold::control
