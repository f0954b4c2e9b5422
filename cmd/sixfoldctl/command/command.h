// The interface of sixfoldctl's commands. A class implements one command or a few related ones. Its
// constructor adds them and their options to the parser, and all_commands.cc lists it.
#pragma once

#include "cmd/sixfoldctl/command/selected_cluster.h"

namespace sixfold::control {

/// The global options of a command line: the selected cluster and the output format.
struct Invocation : SelectedCluster {
  bool as_json = false;
  bool named = false;  // The option --cluster was given.
};

class Command {
 public:
  Command() = default;
  // The parser holds pointers to the members of a command.
  Command(const Command&) = delete;
  Command& operator=(const Command&) = delete;
  virtual ~Command() = default;

  /// Returns true if the command line named one of this object's commands.
  virtual bool parsed() const = 0;
  /// Returns false if the parsed command uses no cluster, and so works without a configuration
  /// file.
  virtual bool needs_config() const { return true; }
  /// Runs the command that was parsed and returns the exit status.
  virtual int Run(const Invocation& call) = 0;
};

}  // namespace sixfold::control
