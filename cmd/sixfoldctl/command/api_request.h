// Functions with which commands call sixfoldd's API.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

using Json = nlohmann::ordered_json;

inline constexpr uint64_t kDefaultRequestTimeoutMs = 10'000;

/// Sends a request to sixfoldd and returns the response body, which is a JSON object. `on_wait`
/// runs once a second while no data arrives.
///
/// Returns Unavailable if sixfoldd does not respond, FailedPrecondition if it rejects the request
/// or its socket is not accessible, and Internal if the response is malformed.
StatusOr<std::string> SendApiRequest(const ClusterConfig& cluster, const std::string& method,
                                     const std::string& path, const std::string& body,
                                     uint64_t timeout_ms,
                                     const std::function<void()>& on_wait = {});

/// Calls SendApiRequest() with a JSON body, or with none if `body` is null, and parses the
/// response.
StatusOr<Json> RequestJson(const ClusterConfig& cluster, const std::string& method,
                           const std::string& path, const Json& body,
                           uint64_t timeout_ms = kDefaultRequestTimeoutMs,
                           const std::function<void()>& on_wait = {});
/// Sends a request that has no body.
StatusOr<Json> RequestJson(const ClusterConfig& cluster, const std::string& method,
                           const std::string& path);

/// Returns `json` as compact text. Invalid UTF-8 is replaced.
std::string SerializeJson(const Json& json);
/// Percent-encodes a value for the path or the query string of a URL.
std::string PercentEncode(std::string_view text);

/// Returns `path` with the parameter that makes `host` handle the request, unless `host` is empty.
std::string OnHost(const std::string& path, const std::string& host);

}  // namespace sixfold::control
