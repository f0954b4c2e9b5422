// How commands ask sixfoldd, and change the YAML.
#pragma once

#include <functional>
#include <string>

#include "core/config/cluster_config.h"
#include "core/control/reconfigure/config_file.h"

namespace sixfold::control {

/// The answer of the API, a JSON object; an error says why there is none, or what was refused.
/// `meanwhile` runs every second that it takes.
StatusOr<std::string> AskApi(const ClusterConfig& cluster, const std::string& method,
                             const std::string& path, const std::string& body, uint64_t limit_ms,
                             const std::function<void()>& meanwhile = {});

/// What was typed, as a value of ConfigEdit.
std::string YamlOf(const std::string& text);

struct ApplyOptions {
  bool as_json = false;
  bool check_only = false;  // only print what would change
  bool force = false;       // allow the removal of the last cluster endpoint
};

/// Makes the cluster what the YAML says now, or only tells what would change. The exit status.
int ApplyConfig(const ClusterConfig& cluster, const std::string& config_path,
                const ApplyOptions& options);
/// Changes the YAML and applies it, once sixfoldd said that it would take it. The exit status.
int EditAndApply(const ClusterConfig& cluster, const std::string& config_path,
                 const ConfigEdit& edit, bool as_json, bool force = false);

/// Puts another YAML in the place of sixfoldd's and applies it; where that fails sixfoldd's is as
/// it was.
int ApplyFile(const ClusterConfig& cluster, const std::string& config_path, const std::string& file,
              const ApplyOptions& options);

}  // namespace sixfold::control
