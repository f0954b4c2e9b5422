// Defines the options that sixfoldd passes to the program of an instance, whatever its engine.
// Only the main.cc of such a program includes this header.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

#include "core/cluster/release/release.h"

namespace sixfold::instance {

/// Receives the values of the options when `app` parses the command line.
struct CommandLine {
  explicit CommandLine(CLI::App& app) {
    app.set_version_flag("--version", ThisRelease().ToString());
    app.add_option("--config", config_path, "Path of the configuration file");
    app.add_option("--cluster", cluster_id, "Cluster ID, if the file defines several clusters");
    app.add_option("--host", host, "Name of this host, if the cluster has several hosts");
    app.add_option("--instance", instance_id, "ID of the instance to run");
    describe_parameters = app.add_flag("--describe-parameters")
                              ->description("Print the possible parameters, then exit");
    check_parameters = app.add_option("--check-parameters", parameters,
                                      "Validate a JSON object of parameters, then exit");
  }
  CommandLine(const CommandLine&) = delete;
  CommandLine& operator=(const CommandLine&) = delete;

  std::string config_path;
  std::string cluster_id;
  std::string host;
  std::string instance_id;
  std::string parameters;  // The value of --check-parameters.
  const CLI::Option* describe_parameters = nullptr;
  const CLI::Option* check_parameters = nullptr;
};

}  // namespace sixfold::instance
