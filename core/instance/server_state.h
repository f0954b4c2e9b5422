// ServerState tracks whether an instance accepts clients. It owns the status page, the shared
// memory in which the proxy and sixfoldd read this state and the instance's role and progress.
//
//   ready <--SetDraining()--> draining connections --BeginShutdown()--> shutting down
//   any state --SetFenced()--> fenced
//
// A process that is draining connections accepts no new clients but serves those it has. A process
// that is shutting down also hands its clients back to the proxy. A fenced process has been
// replaced by a newer writer. The last two states are final.
//
// Call the methods on the main thread unless they are marked thread-safe. All but shutting_down()
// and worker_progress() require a successful Open().
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "core/base/clock.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::topology {
class InstanceStatusWriter;
}

namespace sixfold::instance {

class VolumeRole;

class ServerState {
 public:
  explicit ServerState(const Clock& clock);
  ~ServerState();

  /// Creates the status page of the instance. Returns an error if the file cannot be created.
  Status Open(const ClusterConfig& cluster, const std::string& instance_id);
  /// Writes the instance's current role, epoch, LSNs, replica lag and remote reads to the status
  /// page.
  void Publish(const VolumeRole& instance);

  /// Announces that startup has finished.
  void SetReady();
  /// Stops or resumes accepting new clients. Has no effect once the process is shutting down or
  /// fenced.
  void SetDraining(bool draining);
  /// Stops accepting new clients and tells the connections to hand theirs back to the proxy.
  void BeginShutdown();
  /// Announces that the main loop has ended and the process is about to exit.
  void SetStopping();
  /// Records that the writer of `epoch` has replaced this one.
  void SetFenced(Epoch epoch);

  bool accepts_clients() const { return !fenced_ && !draining_; }
  bool fenced() const { return fenced_; }
  /// While this is set, the status page keeps its role. A new writer thus gets no clients before it
  /// has created the catalog and loaded the persisted variables.
  void set_promoting(bool promoting) { promoting_ = promoting; }
  bool promoting() const { return promoting_; }
  /// Returns true once BeginShutdown() has been called. Thread-safe.
  bool shutting_down() const { return shutting_down_.load(std::memory_order_relaxed); }

  /// Returns the status page, which also counts the sessions of each endpoint. Thread-safe.
  topology::InstanceStatusWriter& status_page() { return *status_; }
  /// Returns the counter that busy sessions increment to show the watchdog that they do not hang,
  /// or null before Open(). Thread-safe.
  std::atomic<uint64_t>* worker_progress();

 private:
  const Clock& clock_;
  std::unique_ptr<topology::InstanceStatusWriter> status_;
  bool draining_ = false;
  bool fenced_ = false;
  bool promoting_ = false;
  std::atomic<bool> shutting_down_{false};
};

}  // namespace sixfold::instance
