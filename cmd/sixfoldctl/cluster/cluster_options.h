// The options with which `sixfoldctl cluster create`, `modify`, `restore` and `clone` set
// the configuration of a cluster. They become the member `config` of the request, which sixfoldd
// validates.
#pragma once

#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "core/base/status.h"

namespace sixfold::control {

class ClusterOptions {
 public:
  ClusterOptions();
  ~ClusterOptions();

  /// Adds the options that all four commands have.
  void AddCommon(CLI::App& command);
  /// Adds those of them that decide how the SQL engine behaves.
  void AddEngineSettings(CLI::App& command);
  /// Adds the options of a command that creates a cluster.
  void AddForNewCluster(CLI::App& command);
  /// Adds the options that name the master key of a new cluster.
  void AddMasterKey(CLI::App& command);
  /// Adds the options for the first account and database of an empty cluster.
  void AddInitialData(CLI::App& command);
  void AddPassword(CLI::App& command);
  /// Adds the options that remove keys.
  void AddRemovals(CLI::App& command);

  /// Adds the members `config` and `inherit` to a request if options for them were given. Reads the
  /// password, and returns an error if that fails.
  Status AddToRequest(nlohmann::ordered_json& body) const;

 private:
  /// Adds an option whose value goes to the key with the JSON pointer `pointer`.
  template <typename Value>
  CLI::Option* AddKey(CLI::App& command, const char* name, const char* pointer, const char* type,
                      const char* help);
  /// Adds the flags --`name` and --no-`name`.
  void AddSwitch(CLI::App& command, const std::string& name, const char* key,
                 const std::string& what);
  /// Adds a repeatable option NAME=VALUE for a mapping.
  void AddAssignments(CLI::App& command, const char* name, const char* key, const char* help);

  const std::unique_ptr<nlohmann::ordered_json> config_;
  bool minimal_ = false;
  std::optional<size_t> instances_;
  std::string instance_class_;
  std::string password_file_;
  bool ask_password_ = false;
};

}  // namespace sixfold::control
