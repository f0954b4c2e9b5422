// The commands that change a running cluster. `instance` and `endpoint` change one entry of its
// spec, and `instance reboot` restarts instances.
#pragma once

#include <CLI/CLI.hpp>
#include <list>
#include <map>
#include <string>
#include <vector>

#include "cmd/sixfoldctl/command/api_request.h"
#include "cmd/sixfoldctl/command/resource_commands.h"

namespace sixfold::control {

/// Returns the columns of a table of instances.
Columns InstanceColumns();

class ChangeCommands final : public Command {
 public:
  explicit ChangeCommands(CLI::App& app);

  bool parsed() const override;
  int Run(const Invocation& call) override;

 private:
  /// Adds a command whose subcommands list, show, create, modify and delete entries of a list in
  /// the spec. `list` is the key of that list: "instances" or "endpoints".
  void AddListCommand(CLI::App& app, const ResourceKind& kind, const std::string& list);
  /// Adds the options with which a command for an instance also changes its endpoints.
  void AddEndpointOptions(CLI::App& command, std::string_view method);
  /// Returns the keys that the options set. Null removes a key.
  Json EntryValues() const;
  int Edit(const Invocation& call) const;
  int Reboot(const ClusterConfig& cluster, bool as_json);

  CLI::App* reboot_;
  std::vector<CLI::App*> lists_;
  std::list<ResourceCommands> views_;  // The `list` and `show` of each of `lists_`.
  std::string list_;
  std::string method_;  // The HTTP method of the subcommand.
  std::string name_;
  std::map<std::string, std::string> scalar_values_;  // Scalar option values by configuration key.
  /// List option values by configuration key.
  std::map<std::string, std::vector<std::string>> list_values_;
  std::string instance_address_;  // The address of a new instance's endpoint, if it gets one.
  /// Removes an instance from the endpoints that name it.
  bool cascade_ = false;
  /// Allows the removal of the last cluster endpoint.
  bool force_ = false;
  /// Reboots all instances.
  bool all_ = false;
  uint64_t drain_timeout_s_ = 5;
};

}  // namespace sixfold::control
