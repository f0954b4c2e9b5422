// InstanceProber asks the instances of other hosts for their status. Each probe is a new connection
// to the port through which clients are relayed, so its result is what a client would meet, and
// does not depend on any sixfoldd. See docs/internals/formats/compute-sockets.md.
//
// The writer is probed ten times a second, and so are all instances for a while after it has
// stopped answering. Otherwise they are probed less often as their number grows. Host names are
// resolved in the background. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/topology/instance_status.h"
#include "core/cluster/topology/topology.h"

namespace sixfold::topology {

inline constexpr std::string_view kStatusProbe = "S6STATUS";
/// If clients speak first, an instance sends this byte to a relay when it accepts the client.
inline constexpr char kRelayAccepted = '+';

/// Returns the answer to kStatusProbe. `cluster` is the cluster's storage ID.
std::string EncodeProbeAnswer(const std::string& cluster, const InstanceStatus& status);

struct ProbeResult {
  std::optional<InstanceStatus> status;  // It is empty unless the last probe was answered.
  uint64_t answered_ms = 0;  // The monotonic time at which the last answered probe began.
  std::string address;       // The numeric "host:port" that answered it.
};

class InstanceProber {
 public:
  /// `on_result` may be null. The references must outlive the prober.
  InstanceProber(EventLoop& loop, const Clock& clock, std::string cluster,
                 std::function<void()> on_result = nullptr);
  ~InstanceProber();

  /// Starts the probes that are due for the members that are not local. All are due if the record
  /// has changed. Call it every few tens of milliseconds.
  void Poll(const Topology& record);
  const ProbeResult& result(const std::string& id) const;

 private:
  class Target;

  EventLoop& loop_;
  const Clock& clock_;
  const std::string cluster_;
  const std::function<void()> on_result_;
  std::map<std::string, std::unique_ptr<Target>> targets_;
  const ProbeResult no_result_;
  std::pair<Epoch, uint64_t> version_;  // The epoch and revision of the last record.
  uint64_t changed_ms_ = 0;             // The time at which that record was first seen.
  uint64_t writer_answered_ms_ = 0;
};

}  // namespace sixfold::topology
