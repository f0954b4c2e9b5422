#include "core/publisher/channel.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/api/api_server.h"

namespace sixfold::publisher {

StatusOr<nlohmann::json> QueryDaemon(const ClusterConfig& cluster, const std::string& path,
                                     std::map<std::string, std::string> query) {
  constexpr uint64_t kTimeoutMs = 5'000;
  const auto response = control::CallApi(
      cluster, {.method = "GET", .path = path, .body = "", .query = std::move(query)}, kTimeoutMs);
  if (!response.ok()) return WithContext(response.status(), "cannot reach sixfoldd");
  auto body = ParseJsonText(response->body);
  if (response->http_status != 200)
    return Unavailable("sixfoldd refused GET {}: {}", path, body.value("error", ""));
  return StatusOr<nlohmann::json>(absl::in_place, std::move(body));
}

StatusOr<Leader> FindLeader(const ClusterConfig& config) {
  if (!config.is_multi_host()) return Leader::kThisHost;
  ASSIGN_OR_RETURN(const nlohmann::json report, QueryDaemon(config, "/v1/publishing"));
  if (report.at("leader").get<bool>()) return Leader::kThisHost;
  return report.at("has_leader").get<bool>() ? Leader::kOtherHost : Leader::kUnknown;
}

uint64_t TakeoverWindowMs(const ClusterConfig& config) {
  constexpr uint64_t kMinimumSeconds = 30;
  return 1'000 * std::max<uint64_t>(kMinimumSeconds, 2 * config.etcd.lease_s);
}

}  // namespace sixfold::publisher
