// EngineUpgrade brings the volume to the engine version that the configuration requests, and the
// instances to the version of the volume. It records that version for this host
// (core/cluster/topology/recorded_engine_version.h).
//
// It keeps no durable state of its own. It compares the request with the status pages of the
// instances, and the writer repeats the check before it commits (core/server/upgrade). An upgrade
// therefore survives any crash, and works the same way for a running, a stopped, a cloned and a
// restored cluster. All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/health/health.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/host/supervisor/instance_list.h"

namespace sixfold::control {

class Election;
class EventHistory;
class ResourceStore;

class EngineUpgrade {
 public:
  struct Dependencies {
    const Clock& clock;
    const ClusterConfig& config;
    const InstanceList& instances;
    const Election& election;
    const ResourceStore& resources;
    EventHistory& events;
  };

  /// The dependencies must outlive the object.
  explicit EngineUpgrade(const Dependencies& dependencies);

  /// Returns true if a change to `wanted` would begin an upgrade.
  bool IsRequestedBy(const ClusterConfig& wanted) const;
  /// Has the writer check such a change. `done` receives the warnings, or FailedPrecondition with
  /// the errors. Any other change passes at once.
  void Check(const ClusterConfig& wanted,
             const ResultCallback<std::vector<std::string>>& done) const;
  void Poll();

  /// Returns true while the volume is being upgraded, or a ready instance has yet to follow it.
  bool in_progress() const;
  /// Returns the reason why the cluster cannot have the requested version, if there is one.
  Status Problem() const;
  /// Adds warnings about Problem(), and about parameters that the version lacks.
  void Report(Health* health) const;

 private:
  bool is_due() const;
  bool Lags(const Instance& instance) const;
  void RecordMajorVersion();
  void Observe();
  void SendUpgrade(const ClusterConfig& wanted, bool check_only,
                   const ResultCallback<std::vector<std::string>>& done) const;
  void Upgrade();
  void LetInstancesFollow();

  const Dependencies parts_;
  std::optional<EngineVersion> version_;  // That of the volume, once it is known.
  Status refusal_;                        // The outcome of the last check that has found errors.
  bool is_waiting_ = false;               // Requests of Poll() are outstanding.
  bool has_major_version_ = false;
  uint64_t next_upgrade_ms_ = 0;
  uint64_t next_follow_ms_ = 0;
};

}  // namespace sixfold::control
