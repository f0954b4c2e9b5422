// PauseRecord is the durable record of a paused cluster, under the key "pause" of the control
// state. It is written after the last process has exited, and deleted before the first one starts
// again.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/status.h"

namespace sixfold::control {

class ControlState;

struct PauseRecord {
  int64_t paused_us = 0;     // Unix time.
  int64_t resume_at_us = 0;  // The Unix time at which a scheduled event needs the cluster, or 0.
  std::vector<std::string> storage_replies;  // The last status of each AZ, for descriptions.
};

/// Returns the record, or nothing if there is none or it is unreadable. It is always safe to start
/// a cluster that may have been paused.
std::optional<PauseRecord> LoadPauseRecord(const ControlState& state);
Status StorePauseRecord(ControlState& state, const PauseRecord& record);
Status DeletePauseRecord(ControlState& state);

}  // namespace sixfold::control
