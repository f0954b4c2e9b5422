#include "cmd/sixfoldctl/cluster/health_report.h"

#include <fmt/ranges.h>
#include <unistd.h>

#include <nlohmann/json.hpp>
#include <vector>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/clock.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kHealthTimeoutMs = 5'000;
constexpr unsigned kWaitStepUs = 25'000;

std::vector<std::string> StringsOf(const Json& health, const char* key) {
  return health.value(key, std::vector<std::string>());
}

std::string_view WritabilityText(const Json& health) {
  if (health.value("secondary", false)) return "read-only secondary of a global cluster";
  if (!health.value("writable", false)) return "NOT WRITABLE";
  return health.value("standby", false) ? "read-only standby of a blue/green deployment"
                                        : "writable";
}

}  // namespace

std::string HealthText(const Json& health) {
  std::string text = fmt::format("health: {}, {}", health.value("ok", false) ? "ok" : "DEGRADED",
                                 WritabilityText(health));
  for (const std::string& reason : StringsOf(health, "reasons")) text += "\n  - " + reason;
  return text + WarningLines(health);
}

int WaitForCluster(const ClusterConfig& cluster, double timeout_s, bool healthy, bool as_json) {
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + static_cast<uint64_t>(timeout_s * 1000);
  while (true) {
    // If the cluster is degraded, the error message is the body of the response.
    const auto response = SendApiRequest(cluster, "GET", "/v1/health", "", kHealthTimeoutMs);
    std::string text = response.ok() ? *response : std::string(MessageOf(response.status()));
    const auto health = TryParseJsonText<Json>(text);
    if (response.ok()) return ReportSuccess(as_json, health, "");
    if (health.is_object()) {
      const bool serves = health.value("writable", false) || health.value("secondary", false);
      if (!healthy && serves && StringsOf(health, "missing").empty())
        return ReportSuccess(as_json, health, HealthText(health));
      text = fmt::format("{}", fmt::join(StringsOf(health, "reasons"), "; "));
    }
    if (clock.MonotonicMillis() >= deadline_ms)
      return ReportFailure(fmt::format("not ready after {} s: {}", timeout_s, text));
    ::usleep(kWaitStepUs);
  }
}

}  // namespace sixfold::control
