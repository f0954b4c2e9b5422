// HostService lists the hosts of a deployment, and lets hosts join and leave.
// All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/control/cluster/reconfigure/reconfigurer.h"
#include "core/control/host/enrollment/join_protocol.h"
#include "core/control/host/peers/host_report.h"
#include "core/control/host/peers/peer_hosts.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/spec/spec_catalog.h"

namespace sixfold::control {

/// Describes a host for the operator.
struct HostEntry {
  HostConfig config;  // Its `az` is also set for a host with storage.
  std::string state;  // "up", "joining" while its token is unused, or "unreachable".
  bool self = false;
  std::vector<std::string> storage_nodes;
  std::vector<std::string> instances;
  HostReport report;  // Only the leadership, resources, revision and CA key of a host that is up.
};

struct AddedHost {
  ChangeSummary change;
  std::string token;
  int64_t expires_s = 0;  // Unix time.
};

class HostService {
 public:
  struct Dependencies {
    const Clock& clock;
    const ClusterConfig& config;
    const PeerHosts& peers;
    const SpecCatalog& specs;
    std::function<HostReport()> own_report;
    /// Changes the spec that lists the hosts. The other specs follow it.
    std::function<void(const SpecChange& change, const ChangeCallback& done)> change_hosts;
    /// Fails over each cluster whose writer runs on the host.
    std::function<void(const std::string& host, const StatusCallback& done)> move_writers;
  };

  /// The dependencies must outlive the object.
  explicit HostService(const Dependencies& dependencies) : parts_(dependencies) {}

  std::vector<HostEntry> List() const;
  uint64_t latest_revision() const;
  /// Returns the metrics of the hosts in the Prometheus text format.
  std::string Metrics() const;

  /// Adds a host to the configuration and creates its token. For an existing host, it only replaces
  /// the token. Unless `prepared` is empty, it is used as the token.
  void Add(const HostConfig& host, uint64_t valid_s, const std::string& prepared,
           const ResultCallback<AddedHost>& done);
  /// Removes a host with its instances. A writer among them fails over first.
  void Remove(const std::string& name, const ChangeCallback& done);

 private:
  HostEntry Describe(const HostConfig& host) const;
  /// Returns a reachable host that has the CA's key, preferably this one.
  StatusOr<HostConfig> ChooseIssuer() const;
  StatusOr<JoinToken> MakeToken(const std::string& host, const std::string& prepared) const;

  const Dependencies parts_;
};

}  // namespace sixfold::control
