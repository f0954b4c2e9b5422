// Functions with which commands call sixfoldd's API, and edit and apply the configuration file.
#pragma once

#include <functional>
#include <string>

#include "core/config/cluster_config.h"
#include "core/control/reconfigure/config_file.h"

namespace sixfold::control {

/// Sends a request to sixfoldd and returns the response body, which is a JSON object. `on_wait`
/// runs once a second while no data arrives.
///
/// Returns Unavailable if sixfoldd does not respond, FailedPrecondition if it rejects the request
/// or its socket is not accessible, and Internal if the response is malformed.
StatusOr<std::string> SendApiRequest(const ClusterConfig& cluster, const std::string& method,
                                     const std::string& path, const std::string& body,
                                     uint64_t timeout_ms,
                                     const std::function<void()>& on_wait = {});

/// Converts a command-line argument to a YAML scalar for ConfigEdit. Numbers are unchanged, and
/// anything else is quoted.
std::string ToYamlScalar(const std::string& text);

struct ApplyOptions {
  bool as_json = false;
  bool check_only = false;  // Prints the changes without making them.
  bool force = false;       // Allows the removal of the last cluster endpoint.
};

/// Applies the configuration file to the running cluster and prints the changes. Returns the exit
/// status.
int ApplyConfig(const ClusterConfig& cluster, const std::string& config_path,
                const ApplyOptions& options);
/// Edits the configuration file and applies it. The file is written only after sixfoldd has
/// validated the new contents, and is restored if applying them fails. Returns the exit status.
int EditAndApply(const ClusterConfig& cluster, const std::string& config_path,
                 const ConfigEdit& edit, bool as_json, bool force = false);

/// Replaces the contents of sixfoldd's configuration file with those of `file` and applies them.
/// The previous contents are restored if that fails. Returns the exit status.
int ApplyFile(const ClusterConfig& cluster, const std::string& config_path, const std::string& file,
              const ApplyOptions& options);

}  // namespace sixfold::control
