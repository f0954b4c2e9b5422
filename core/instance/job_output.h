// Prints the lines that sixfoldd reads from a job (core/control/store/operations/job.h).
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "core/base/status.h"

namespace sixfold::instance {

/// Fails with Aborted if the process that started the job no longer reads its output.
Status PrintProgress(std::string_view phase, uint64_t done, uint64_t total);
/// Prints the result or the error, and returns the exit status.
int PrintOutcome(const StatusOr<nlohmann::json>& result);

}  // namespace sixfold::instance
