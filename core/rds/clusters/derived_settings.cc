#include "core/rds/clusters/derived_settings.h"

#include <algorithm>

#include "core/rds/clusters/stored_parameters.h"

namespace sixfold::rds {
namespace {

/// Loopback, RFC 1918, RFC 6598 and RFC 4193.
constexpr const char* kPrivateNetworks[] = {"127.0.0.0/8",    "10.0.0.0/8",    "172.16.0.0/12",
                                            "192.168.0.0/16", "100.64.0.0/10", "::1/128",
                                            "fc00::/7"};

bool IsDeclaredPrivate(const StoredParameters& stored) {
  return !stored.Flag("PubliclyAccessible", /*default_value=*/true);
}

/// Returns true if an endpoint accepts any address. File permissions protect a Unix socket.
bool IsOpenEndpoint(const Json& endpoint) {
  return endpoint.at("port") != 0 && endpoint.at("allow").is_null();
}

struct DerivedSettings {
  DerivedSettings(const Json& config, const Json& instances) {
    Add(StoredParameters(config));
    for (const Json& instance : instances) Add(StoredParameters(instance));
  }
  explicit DerivedSettings(const DbCluster& cluster)
      : DerivedSettings(cluster.config(), cluster.instances()) {}

  void Add(const StoredParameters& stored) {
    const int64_t interval_s = stored.Integer("MonitoringInterval", 0);
    if (interval_s != 0 && (monitoring_s == 0 || interval_s < monitoring_s))
      monitoring_s = interval_s;
    is_private |= !stored.TextList("VpcSecurityGroupIds").empty() || IsDeclaredPrivate(stored);
  }

  int64_t monitoring_s = 0;
  bool is_private = false;
};

void SetMonitoring(const DbCluster& cluster, int64_t interval_s, Json* config) {
  (*config)["settings"]["os_metrics_interval_s"] = interval_s == 0 ? Json() : Json(interval_s);
  (*config)["cloudwatch"]["os_metrics"] = interval_s != 0 && cluster.can_publish_logs();
}

/// Returns true if a new cluster inherits an allow-list from `source`.
bool HasInheritedAllowList(const DbCluster& source) {
  for (const Json& endpoint : source.endpoints())
    if (endpoint.at("type") == "cluster" && endpoint.at("host") != "")
      return !endpoint.at("allow").is_null();
  return false;
}

}  // namespace

void AddDerivedSettings(const DbCluster& source, Json* config) {
  const DerivedSettings wanted(*config, Json::array());
  if (wanted.monitoring_s != 0) SetMonitoring(source, wanted.monitoring_s, config);
  if (wanted.is_private && !HasInheritedAllowList(source))
    (*config)["allow"] = Json(kPrivateNetworks);
}

void UpdateDerivedSettings(const DbCluster& before, LockedCluster& cluster) {
  const DerivedSettings previous(before), wanted(*cluster);
  Json config = Json::object();
  if (wanted.monitoring_s != previous.monitoring_s)
    SetMonitoring(*cluster, wanted.monitoring_s, &config);
  for (const Json& endpoint : cluster->endpoints()) {
    const std::string name = endpoint.at("name");
    if (wanted.is_private && IsOpenEndpoint(endpoint))
      config["endpoints"][name]["allow"] = Json(kPrivateNetworks);
    if (previous.is_private && !wanted.is_private && endpoint.at("allow") == Json(kPrivateNetworks))
      config["endpoints"][name]["allow"] = nullptr;
  }
  if (!config.empty()) cluster.Modify({{"config", config}});
}

bool IsPubliclyAccessible(const DbCluster& cluster, const Json& instance) {
  const Json& endpoints = cluster.endpoints();
  return !IsDeclaredPrivate(StoredParameters(instance)) ||
         std::any_of(endpoints.begin(), endpoints.end(), IsOpenEndpoint);
}

}  // namespace sixfold::rds
