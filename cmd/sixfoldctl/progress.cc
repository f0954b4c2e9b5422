#include "cmd/sixfoldctl/progress.h"

#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/apply_config.h"
#include "core/base/clock.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kAnswerLimitMs = 1'000;

}  // namespace

Progress::Progress(const ClusterConfig& cluster)
    : cluster_(cluster), told_ms_(SystemClock().WallMicros() / 1000) {}

void Progress::operator()() {
  const auto answer = AskApi(cluster_, "GET", "/v1/events", "", kAnswerLimitMs);
  if (!answer.ok()) return;  // The command itself reports the failure.
  const auto seen = nlohmann::json::parse(*answer);
  for (const auto& event : seen.at("events")) {
    const int64_t at_ms = event.value("at_ms", int64_t{0});
    if (at_ms <= told_ms_) continue;
    told_ms_ = at_ms;
    fmt::print(stderr, "{}\n", event.value("text", ""));
  }
}

}  // namespace sixfold::control
