// Answers sixfoldd's questions about system variables without starting an instance, so that a
// parameter group can be validated even if no instance runs. Each function prints one line in the
// format of a job (core/control/store/operations/job.h) and returns the exit status.
#pragma once

#include <string>

namespace sixfold::server {

/// Prints the name, default, type and allowed values of each variable that can be a parameter.
int DescribeParametersJob();
/// Validates `values`, a JSON object with a string for each name. Prints the warnings, or the
/// reason why a value is refused.
int CheckParametersJob(const std::string& values);

}  // namespace sixfold::server
