// The short jobs with which sixfoldd validates parameter groups. They print their outcome as
// docs/internals/formats/backup-jobs.md describes, and return the exit status.
#pragma once

#include <cstdint>
#include <string>

namespace sixfold::postgres {

/// A `major_version` of 0 stands for the newest installed one.
int DescribeParametersJob(uint32_t major_version);
/// `values` is a JSON object of strings.
int CheckParametersJob(uint32_t major_version, const std::string& values);

}  // namespace sixfold::postgres
