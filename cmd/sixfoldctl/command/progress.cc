#include "cmd/sixfoldctl/command/progress.h"

#include <nlohmann/json.hpp>
#include <optional>

#include "cmd/sixfoldctl/command/api_request.h"
#include "core/base/clock.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kEventsTimeoutMs = 1'000;

/// Removes the prefix "cluster ID: " from a line. Returns nothing if it names another cluster.
std::optional<std::string_view> TextForCluster(std::string_view line, std::string_view id) {
  constexpr std::string_view kPrefix = "cluster ";
  if (!line.starts_with(kPrefix)) return line;
  std::string_view rest = line.substr(kPrefix.size());
  if (rest.substr(0, rest.find_first_of(": ")) != id) return std::nullopt;
  rest.remove_prefix(id.size());
  return rest.starts_with(": ") ? rest.substr(2) : line;
}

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
    const std::string line = event.value("text", "");
    if (const auto text = TextForCluster(line, cluster_.id)) fmt::print(stderr, "{}\n", *text);
  }
}

}  // namespace sixfold::control
