// Implements the control requests through which sixfoldd starts, cancels and observes backtracks
// (docs/internals/formats/control-api.md).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/base/clock.h"
#include "core/base/status.h"

namespace sixfold::server {

class Instance;

/// Receives one line of JSON or an error, possibly later and on another thread.
using BacktrackReply = std::function<void(const StatusOr<std::string>&)>;

/// Starts the backtrack `id`, and replies once it has begun. The errors are those of
/// storage::BacktrackDriver::Start(). Does not block.
void StartBacktrack(Instance& instance, std::string id, int64_t target_us, BacktrackReply reply);
/// Cancels the backtrack `id`. The errors are those of storage::BacktrackDriver::Cancel(). Does not
/// block.
void CancelBacktrack(Instance& instance, std::string id, BacktrackReply reply);
/// Describes the window, the backtrack in progress and the past backtracks. If `target_us` is set,
/// fails if a backtrack to that time would be refused now. Reads the volume.
StatusOr<std::string> DescribeBacktracks(Instance& instance, const Clock& clock,
                                         std::optional<int64_t> target_us);

}  // namespace sixfold::server
