#include "core/control/cluster/backtrack/backtrack_status.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_struct.h"
#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/control/monitoring/load/metrics_text.h"

namespace sixfold::control {

nlohmann::ordered_json BacktrackEntryJson(const BacktrackEntry& entry) {
  const bool finished = entry.finished_us != 0;
  const char* const state = finished ? (entry.cancelled ? "cancelled" : "succeeded")
                                     : (entry.cancelled ? "cancelling" : "running");
  nlohmann::ordered_json json{{"id", entry.id},
                              {"state", state},
                              {"to", FormatUtcTime(entry.target_us)},
                              {"undo_time", FormatUtcTime(entry.started_us)},
                              {"keys", entry.keys}};
  if (finished) json["finished_time"] = FormatUtcTime(entry.finished_us);
  return json;
}

nlohmann::ordered_json BacktrackStatusJson(const BacktrackStatus& status, uint64_t window_s,
                                           bool with_history) {
  nlohmann::ordered_json json{{"window_s", status.window_s.value_or(window_s)}};
  if (status.window) {
    json["earliest_time"] = FormatUtcTime(status.window->earliest_us);
    json["bytes"] = status.window->bytes;
    json["shortened"] = status.window->shortened;
  }
  if (status.running) json["running"] = BacktrackEntryJson(*status.running);
  if (!status.error.empty()) json["error"] = status.error;
  if (with_history) {
    auto& history = json["history"] = nlohmann::ordered_json::array();
    for (const BacktrackEntry& entry : status.history) history.push_back(BacktrackEntryJson(entry));
  }
  return json;
}

}  // namespace sixfold::control
