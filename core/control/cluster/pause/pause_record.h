// Describes whether a cluster is paused, and records that durably.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/cluster/messages/json_object.h"
#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {

class ControlState;

using sixfold::ToString;  // The declaration below would otherwise hide the other overloads.

enum class PauseState { kRunning, kPausing, kPaused, kResuming };

inline std::string_view ToString(PauseState state) {
  constexpr std::string_view kNames[] = {"running", "pausing", "paused", "resuming"};
  return kNames[static_cast<size_t>(state)];
}

/// Holds the object `Pause` of docs/openapi.yaml. Times are Unix time in microseconds.
struct PauseStatus {
  PauseState state = PauseState::kRunning;
  bool enabled = false;      // True if the configuration has `min_acu: 0`.
  int64_t paused_us = 0;     // The start of the current pause, or 0.
  int64_t resume_at_us = 0;  // The time at which a scheduled event ends the current pause, or 0.
  std::string obstacle;      // Explains why a running cluster has not paused; may be empty.
  uint64_t pauses = 0;       // Counted since sixfoldd started.
  uint64_t resumes = 0;
  uint64_t last_resume_ms = 0;  // The duration of the last resume.
  uint64_t denied = 0;          // The clients that an allow-list has refused during pauses.
  /// True if processes are missing only because of a pause, so that they are no sign of a problem.
  /// That ends if a resume takes unusually long.
  bool explains_missing_processes = false;
};
JSON_STRUCT(PauseStatus) {
  json.Computed("state", ToString(value.state));
  JSON_REQUIRED(enabled, paused_us, resume_at_us, obstacle);
}

/// PauseRecord is the durable record of a paused cluster, under the key "pause" of the control
/// state. It is written after the last process has exited, and deleted before the first one starts
/// again.
struct PauseRecord {
  int64_t paused_us = 0;     // Unix time.
  int64_t resume_at_us = 0;  // The Unix time at which a scheduled event needs the cluster, or 0.
  std::vector<std::string> storage_replies;  // The last status of each AZ, for descriptions.
  JsonObject backup = {};  // The last BackupStatus. Older releases did not record it.
};
JSON_STRUCT(PauseRecord) {
  JSON_REQUIRED(paused_us, resume_at_us);
  json.Required("storage", value.storage_replies);
  JSON_OPTIONAL(backup);
}

/// Returns the record, or nothing if there is none or it is unreadable. It is always safe to start
/// a cluster that may have been paused.
std::optional<PauseRecord> LoadPauseRecord(const ControlState& state);
Status StorePauseRecord(ControlState& state, const PauseRecord& record);
void DeletePauseRecord(ControlState& state);

}  // namespace sixfold::control
