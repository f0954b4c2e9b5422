// An instance's reply to the command `backtracks`: the backtrack window and the backtracks, as it
// has read them from the volume. Times are Unix times in microseconds.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/messages/json_struct.h"

namespace sixfold::messages {

struct BacktrackWindow {
  int64_t earliest_us = 0;
  uint64_t bytes = 0;      // The size of its row versions in one copy.
  bool shortened = false;  // It is shorter than configured, for lack of space.
};
JSON_STRUCT(BacktrackWindow) { JSON_REQUIRED(earliest_us, bytes, shortened); }

struct BacktrackEntry {
  std::string id;  // The id of its operation.
  int64_t target_us = 0;
  int64_t started_us = 0;   // A backtrack to this time undoes this one.
  int64_t finished_us = 0;  // 0 while it is in progress.
  uint64_t keys = 0;        // The number of keys that it has changed.
  bool cancelled = false;
};
JSON_STRUCT(BacktrackEntry) {
  JSON_REQUIRED(id, target_us, started_us, finished_us, keys);
  json.Required("canceled", value.cancelled);
}

struct BacktrackStatus {
  std::optional<BacktrackWindow> window;
  /// The length that the instance uses. A changed setting takes effect when it is rebooted.
  std::optional<uint64_t> window_s;
  std::optional<int64_t> clock_us;  // The time of the instance's clock.
  std::optional<BacktrackEntry> running;
  std::vector<BacktrackEntry> history;  // The oldest is first.
  bool serving = false;                 // The instance that answered can run SQL.
  std::string error;                    // The reason why the writer makes no progress, if any.

  /// Returns the finished backtrack with this id, or null.
  const BacktrackEntry* FindFinished(std::string_view id) const {
    const auto found = std::ranges::find(history, id, &BacktrackEntry::id);
    return found == history.end() ? nullptr : &*found;
  }
};
JSON_STRUCT(BacktrackStatus) {
  json.Computed("ok", true);
  JSON_REQUIRED(serving, window, running, history);
  JSON_OPTIONAL(error, window_s, clock_us);
}

}  // namespace sixfold::messages
