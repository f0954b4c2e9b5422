#include <absl/strings/ascii.h>

#include "core/aws/cloud/http_client.h"
#include "core/aws/signature/signature_v4.h"
#include "core/base/clock.h"
#include "core/cluster/config/cluster_config.h"
#include "core/cluster/topology/data_dir_identity.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {
namespace {

cloud::HttpRequest ToHttpRequest(const ApiRequest& request) {
  const auto encode = [](std::string_view text) {
    return signature::PercentEncode(text, /*keep_slashes=*/false);
  };
  cloud::HttpRequest http{
      .method = request.method, .headers = request.headers, .body = request.body};
  // A path can contain a name as the user has typed it.
  for (const char c : request.path)
    http.path += absl::ascii_isgraph(c) && c != '#' ? std::string(1, c) : encode({&c, 1});
  for (const auto& [name, value] : request.query)
    http.query +=
        fmt::format("{}{}={}", http.query.empty() ? "" : "&", encode(name), encode(value));
  http.headers["content-type"] = "application/json";
  if (!request.caller.empty()) http.headers[kCallerHeader] = request.caller;
  return http;
}

}  // namespace

StatusOr<ApiResponse> CallApi(const std::string& socket, const ApiRequest& request,
                              uint64_t timeout_ms, const std::function<void()>& on_wait) {
  const uint64_t started_ms = SystemClock().MonotonicMillis();
  uint64_t reported_s = 0;
  cloud::HttpRequest http = ToHttpRequest(request);
  http.limits.cancelled = [&] {
    const uint64_t waited_ms = SystemClock().MonotonicMillis() - started_ms;
    if (std::exchange(reported_s, waited_ms / 1000) != waited_ms / 1000 && on_wait) on_wait();
    return waited_ms >= timeout_ms;
  };
  auto response = cloud::SendOnSocket(socket, std::move(http));
  if (absl::IsCancelled(response.status()))
    return DeadlineExceeded("{}: no response within {} ms", socket, timeout_ms);
  RETURN_IF_ERROR(WithContext(response.status(), socket));
  return ApiResponse{response->code, std::move(response->body)};
}

std::string ApiSocketOf(const ClusterConfig& cluster) {
  return ClusterConfig{.data_dir = topology::DeploymentDataDir(cluster)}.ApiSocket();
}

StatusOr<ApiResponse> CallApi(const ClusterConfig& cluster, ApiRequest request, uint64_t timeout_ms,
                              const std::function<void()>& on_wait) {
  if (!request.path.contains('?')) {
    request.query[kTargetParameter] = cluster.id;
  } else {
    request.path += fmt::format("&{}={}", kTargetParameter, cluster.id);
  }
  return CallApi(ApiSocketOf(cluster), request, timeout_ms, on_wait);
}

}  // namespace sixfold::control
