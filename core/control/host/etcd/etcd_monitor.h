// EtcdMonitor measures each endpoint of etcd, whether sixfoldd runs it or not. It asks for the
// member's status, and then makes a linearizable read, which succeeds only with a quorum. A result
// expires a few seconds after the next one was due.
//
// All methods run on the event loop's thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/host/etcd/etcd_status.h"
#include "core/control/host/peers/etcd_client.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

/// Holds a member's reply to the method Maintenance.Status.
struct EtcdDatabase {
  std::string member_id;
  std::string revision;
  uint64_t bytes = 0;
  std::set<std::string> alarms;
};

/// Calls `done` with OK if the client's current endpoint is in contact with a quorum.
void CheckEtcdQuorum(EtcdApi& client, const StatusCallback& done);

class EtcdMonitor {
 public:
  /// `loop` and `clock` must outlive the object. `config` must have several hosts.
  EtcdMonitor(EventLoop& loop, const Clock& clock, const ClusterConfig& config);
  EtcdMonitor(const EtcdMonitor&) = delete;

  EtcdStatus Describe() const;
  /// Returns true once every endpoint has been tried.
  bool known() const;
  /// Returns the status of a member, or null if it has not answered lately.
  const EtcdDatabase* DatabaseAt(const std::string& endpoint) const;

 private:
  struct Probe {
    std::unique_ptr<EtcdClient> client;
    EtcdDatabase database;
    uint64_t database_until_ms = 0;
    uint64_t quorum_until_ms = 0;
    std::optional<Status> outcome;  // It is empty until the first attempt has ended.
    EventLoop::Watch next;
  };

  void Begin(Probe& probe);
  void Finish(Probe& probe, const Status& outcome);
  uint64_t ExpiryMs() const;

  EventLoop& loop_;
  const Clock& clock_;
  const bool managed_;
  const uint64_t interval_ms_;
  std::map<std::string, Probe> probes_;  // By endpoint.
};

}  // namespace sixfold::control
