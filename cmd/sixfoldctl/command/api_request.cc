#include "cmd/sixfoldctl/command/api_request.h"

#include <unistd.h>

#include <cerrno>
#include <nlohmann/json.hpp>

#include "core/aws/signature/signature_v4.h"
#include "core/base/json_text.h"
#include "core/control/api/api_server.h"

namespace sixfold::control {

StatusOr<std::string> SendApiRequest(const ClusterConfig& cluster, const std::string& method,
                                     const std::string& path, const std::string& body,
                                     uint64_t timeout_ms, const std::function<void()>& on_wait) {
  const auto response = CallApi(cluster, {method, path, body}, timeout_ms, on_wait);
  if (!response.ok() && ::access(ApiSocketOf(cluster).c_str(), W_OK) != 0 && errno == EACCES)
    return FailedPrecondition(
        "permission denied for {}. Run sixfoldctl as root or as the user that runs sixfoldd",
        ApiSocketOf(cluster));
  if (absl::IsDeadlineExceeded(response.status()))
    return Unavailable(
        "cannot reach sixfoldd of cluster {}: {}. It is running, but is busy or hung; see its log",
        cluster.id, MessageOf(response.status()));
  if (!response.ok())
    return Unavailable(
        "cannot reach sixfoldd of cluster {}: {}. Is it running? Start it with the same "
        "configuration file",
        cluster.id, MessageOf(response.status()));
  const Json json = TryParseJsonText<Json>(response->body);
  if (!json.is_object())
    return Internal("sixfoldd sent a malformed response: \"{}\"", response->body);
  if (response->http_status != 200)
    return FailedPrecondition("{}", json.value("error", response->body));
  for (const Json& reason : json.value("unreachable_hosts", Json::object()))
    fmt::print(stderr, "warning: the list may be incomplete: {}\n", reason.get<std::string>());
  return response->body;
}

StatusOr<Json> RequestJson(const ClusterConfig& cluster, const std::string& method,
                           const std::string& path, const Json& body, uint64_t timeout_ms,
                           const std::function<void()>& on_wait) {
  ASSIGN_OR_RETURN(const std::string response,
                   SendApiRequest(cluster, method, path, body.is_null() ? "" : SerializeJson(body),
                                  timeout_ms, on_wait));
  return ParseJsonText<Json>(response);
}

StatusOr<Json> RequestJson(const ClusterConfig& cluster, const std::string& method,
                           const std::string& path) {
  return RequestJson(cluster, method, path, nullptr);
}

std::string SerializeJson(const Json& json) { return FormatJsonLossy(json); }

std::string PercentEncode(std::string_view text) {
  return signature::PercentEncode(text, /*keep_slashes=*/false);
}

std::string OnHost(const std::string& path, const std::string& host) {
  if (host.empty()) return path;
  return path + (path.find('?') == path.npos ? "?" : "&") + "target_host=" + PercentEncode(host);
}

}  // namespace sixfold::control
