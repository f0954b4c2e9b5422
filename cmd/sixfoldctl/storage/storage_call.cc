#include "cmd/sixfoldctl/storage/storage_call.h"

#include "core/cluster/messages/command.h"
#include "core/cluster/topology/control_socket.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {

StatusOr<std::string> StorageCall(const ClusterConfig& cluster, const std::string& node,
                                  const std::string& request, uint64_t timeout_ms) {
  if (!cluster.is_multi_host())
    return topology::ControlCall(cluster.StorageControlSocket(node), request, timeout_ms);
  ASSIGN_OR_RETURN(const ApiResponse response,
                   CallApi(cluster, {"POST", "/v1/storage/" + node, request}, timeout_ms));
  if (response.http_status != 200)
    return Unavailable("storage daemon of {}: {}", node, MessageOf(StatusOfReply(response.body)));
  return response.body;
}

}  // namespace sixfold::control
