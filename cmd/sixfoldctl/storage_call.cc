#include "cmd/sixfoldctl/storage_call.h"

#include "core/control/api/api_server.h"
#include "core/topology/control_socket.h"

namespace sixfold::control {

StatusOr<std::string> StorageCall(const ClusterConfig& cluster, const AzConfig& az,
                                  const std::string& request, uint64_t timeout_ms) {
  if (!cluster.several_hosts())
    return topology::ControlCall(cluster.StorageControlSocket(az.name), request, timeout_ms);
  ASSIGN_OR_RETURN(
      const ApiAnswer answer,
      CallApi(cluster.ApiSocket(), {"POST", "/v1/storage/" + az.name, request}, timeout_ms));
  if (answer.http_status != 200)
    return Unavailable("storage daemon of {}: {}", az.name, answer.body);
  return answer.body;
}

}  // namespace sixfold::control
