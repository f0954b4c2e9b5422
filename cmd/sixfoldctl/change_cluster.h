// The commands that change a running cluster: `instance` and `endpoint` (one entry of the YAML,
// then applied), `apply` (the YAML as it was edited), `reboot`.
#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>
#include <vector>

#include "core/config/cluster_config.h"
#include "core/control/reconfigure/config_file.h"

namespace sixfold::control {

class ChangeCommands {
 public:
  explicit ChangeCommands(CLI::App& app);

  bool parsed() const;
  /// The exit status. `config_path` is the YAML sixfoldd was started with.
  int Run(const ClusterConfig& cluster, const std::string& config_path, bool as_json);

 private:
  void AddList(CLI::App& app, const std::string& command, const std::string& list);
  int Edit(const ClusterConfig& cluster, const std::string& config_path, bool as_json);
  int Reboot(const ClusterConfig& cluster, bool as_json);

  CLI::App* apply_;
  CLI::App* reboot_;
  std::vector<CLI::App*> lists_;
  ConfigEdit edit_;
  std::map<std::string, std::string> texts_;               // key of an entry: what was given
  std::map<std::string, std::vector<std::string>> names_;  // … where it is a list
  std::string file_;
  bool check_ = false;
  bool force_ = false;
  bool all_ = false;
  uint64_t drain_s_ = 5;
};

}  // namespace sixfold::control
