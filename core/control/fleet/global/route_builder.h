// RouteBuilder derives the routes of the gateway from the records, and owns the listening sockets
// of the listeners. Each member offers up to three targets:
//
// clang-format off
//   <key>/log       its replicator
//   <key>/forward   the forwarding socket of its writer, if it is the primary
//   <key>/client    the MySQL socket of its writer, if it is the primary
// clang-format on
//
// All methods run on the event loop's thread.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "core/control/fleet/gateway/tunnel.h"
#include "core/control/fleet/global/global_record.h"
#include "core/control/fleet/lifecycle/managed_cluster.h"

namespace sixfold::control {

/// Returns the listener through which the instances of a secondary reach the primary's writer.
std::string PrimarySocket(const ClusterConfig& cluster);

class RouteBuilder {
 public:
  /// Adds the routes of a running member of this region.
  void AddMember(const GlobalRecord& record, const std::string& key, ManagedCluster& cluster);
  /// Adds a global writer endpoint, whose clients wait up to `wait_ms` for a primary.
  void AddEndpoint(const GlobalRecord& record, const std::string& address, uint64_t wait_ms);
  /// Returns the routes that were added since the last call, and releases the other sockets.
  GatewayRoutes Finish();

  /// Opens a global writer endpoint before its address is stored. Returns its "host:port", in which
  /// port 0 is replaced, or InvalidArgument or AlreadyExists.
  StatusOr<std::string> OpenEndpoint(const std::string& address);
  /// Returns why a listener does not listen, or an empty string.
  std::string ProblemOf(const std::string& address) const;

 private:
  void AddListener(const std::string& address, TunnelListener listener);
  void AddWriterTargets(const std::string& key, ManagedCluster& cluster);

  GatewayRoutes routes_;
  std::map<std::string, std::shared_ptr<const UniqueFd>> sockets_;  // By address.
  std::map<std::string, std::string> problems_;                     // By address.
};

}  // namespace sixfold::control
