// The list of sixfoldctl's commands.
#pragma once

#include <CLI/CLI.hpp>
#include <memory>
#include <vector>

#include "cmd/sixfoldctl/command/command.h"

namespace sixfold::control {

/// Adds every command to `app`, in the order of the help text, and returns the objects that run
/// them. They must live until `app` has parsed the command line.
std::vector<std::unique_ptr<Command>> AddAllCommands(CLI::App& app);

}  // namespace sixfold::control
