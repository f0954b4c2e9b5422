#include "cmd/sixfoldctl/command/progress.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/command/api_request.h"
#include "core/base/clock.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEventsTimeoutMs = 1'000;

}  // namespace

Progress::Progress(const ClusterConfig& cluster)
    : cluster_(cluster), printed_until_ms_(SystemClock().WallMicros() / 1000) {}

void Progress::operator()() {
  const auto response = RequestJson(cluster_, "GET", "/v1/events", nullptr, kEventsTimeoutMs);
  if (!response.ok()) return;  // The command itself reports the failure.
  const Json& result = *response;
  for (const auto& event : result.at("events")) {
    const int64_t at_ms = event.value("at_ms", int64_t{0});
    if (at_ms <= printed_until_ms_) continue;
    printed_until_ms_ = at_ms;
    fmt::print(stderr, "{}\n", event.value("text", ""));
  }
}

}  // namespace sixfold::control
