// Implements `sixfoldd --dev`. The mode only supplies a configuration file, so the cluster runs and
// is managed like any other.
#pragma once

#include <string>

#include "core/base/status.h"

namespace sixfold::control {

inline constexpr char kDevelopmentConfig[] = "sixfold-dev/sixfold.yaml";

/// Creates the configuration file unless it exists. The data is stored in the directory `data`
/// beside the file, and each server gets the first free port from its usual one on. Returns
/// FailedPrecondition if the file exists but was not created by this function.
Status PrepareDevelopmentConfig(const std::string& path);

/// Returns the text that tells the user where the cluster is, and what it does not protect against.
std::string DevelopmentNotice(const std::string& path);

}  // namespace sixfold::control
