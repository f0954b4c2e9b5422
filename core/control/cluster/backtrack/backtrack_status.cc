#include "core/control/cluster/backtrack/backtrack_status.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/utc_time.h"
#include "core/control/monitoring/load/metrics_text.h"
#include "core/control/store/state/json_struct.h"

namespace sixfold::control {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BacktrackWindow, earliest_us, bytes, shortened)

JSON_STRUCT(BacktrackEntry) {
  JSON_REQUIRED(id, target_us, started_us, finished_us, keys);
  json.Required("canceled", value.cancelled);
}

JSON_STRUCT(BacktrackStatus) {
  JSON_REQUIRED(serving, window, running, history);
  JSON_OPTIONAL(error, window_s, clock_us);
}

namespace {

nlohmann::ordered_json RenderBacktrackEntry(const BacktrackEntry& entry) {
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

}  // namespace

const BacktrackEntry* BacktrackStatus::FindFinished(std::string_view id) const {
  const auto found = std::ranges::find(history, id, &BacktrackEntry::id);
  return found == history.end() ? nullptr : &*found;
}

StatusOr<BacktrackStatus> ParseBacktrackStatus(std::string_view reply) {
  return ParseStruct<BacktrackStatus>(reply, "the description of the backtracks");
}

std::string BacktrackEntryJson(const BacktrackEntry& entry) {
  return FormatJson(RenderBacktrackEntry(entry));
}

std::string BacktrackStatusJson(const BacktrackStatus& status, uint64_t window_s,
                                bool with_history) {
  nlohmann::ordered_json json{{"window_s", status.window_s.value_or(window_s)}};
  if (status.window) {
    json["earliest_time"] = FormatUtcTime(status.window->earliest_us);
    json["bytes"] = status.window->bytes;
    json["shortened"] = status.window->shortened;
  }
  if (status.running) json["running"] = RenderBacktrackEntry(*status.running);
  if (!status.error.empty()) json["error"] = status.error;
  if (with_history) {
    auto& history = json["history"] = nlohmann::ordered_json::array();
    for (const BacktrackEntry& entry : status.history)
      history.push_back(RenderBacktrackEntry(entry));
  }
  return FormatJson(json);
}

void AddBacktrackMetrics(const BacktrackStatus& status, MetricsText* text) {
  text->Begin("sixfold_backtrack_in_progress", "1 while a backtrack is in progress, otherwise 0.");
  text->Add({}, status.running ? 1 : 0);
  if (!status.window) return;
  text->Begin("sixfold_backtrack_earliest_time_seconds",
              "Earliest time in the backtrack window, as Unix time.");
  text->Add({}, static_cast<double>(status.window->earliest_us) / 1e6);
  text->Begin("sixfold_backtrack_window_bytes",
              "Size of the row versions in the backtrack window, in one copy.");
  text->Add({}, static_cast<double>(status.window->bytes));
  text->Begin("sixfold_backtrack_window_shortened",
              "1 if the backtrack window was shortened for lack of space, otherwise 0.");
  text->Add({}, status.window->shortened ? 1 : 0);
}

}  // namespace sixfold::control
