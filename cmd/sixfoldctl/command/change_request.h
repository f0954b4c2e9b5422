// Sends changes of a cluster's spec to sixfoldd, and prints their outcome.
#pragma once

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

inline constexpr uint64_t kChangeTimeoutMs = 120'000;

/// Formats the response to a change, with one line for each change or warning.
std::string FormatChanges(const Json& response, bool check_only);

/// Prints the response to a change. Returns the exit status, which is 1 if a host has failed to
/// apply the change.
int ReportChanges(const Json& response, bool as_json, bool check_only = false);

/// Applies a patch (core/control/store/spec/cluster_patch.h) to the selected cluster, which need
/// not be running, or to one of its instances. Returns the exit status.
int PatchCluster(const Invocation& call, const Json& patch, const std::string& instance = "");

}  // namespace sixfold::control
