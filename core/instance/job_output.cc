#include "core/instance/job_output.h"

#include <cstdio>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::instance {
namespace {

bool PrintJobLine(const char* key, const nlohmann::json& value) {
  const nlohmann::json object{{key, value}};
  const std::string line = FormatJsonLossy(object) + "\n";
  return std::fputs(line.c_str(), stdout) >= 0 && std::fflush(stdout) == 0;
}

}  // namespace

Status PrintProgress(std::string_view phase, uint64_t done, uint64_t total) {
  if (PrintJobLine("progress", {{"phase", phase}, {"done", done}, {"total", total}}))
    return OkStatus();
  return Aborted("the job's output is closed");
}

int PrintOutcome(const StatusOr<nlohmann::json>& result) {
  if (result.ok()) return PrintJobLine("result", *result) ? 0 : 1;
  const Status& error = result.status();
  PrintJobLine("error", {{"code", error.raw_code()}, {"message", MessageOf(error)}});
  return 1;
}

}  // namespace sixfold::instance
