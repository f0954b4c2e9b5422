// Renders the backtrack window and the backtracks of a cluster for the API.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/json_struct.h"
#include "core/base/status.h"
#include "core/cluster/messages/backtrack_status.h"

namespace sixfold::control {

using messages::BacktrackEntry;
using messages::BacktrackStatus;

/// Returns the object `Backtrack` of docs/openapi.yaml.
nlohmann::ordered_json BacktrackEntryJson(const BacktrackEntry& entry);
/// Returns the object `BacktrackStatus` of docs/openapi.yaml. `window_s` is the configured length,
/// which is shown only if the instance has not reported its own.
nlohmann::ordered_json BacktrackStatusJson(const BacktrackStatus& status, uint64_t window_s,
                                           bool with_history);

}  // namespace sixfold::control
