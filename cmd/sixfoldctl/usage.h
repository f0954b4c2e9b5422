// Formats the error message for an invalid command line.
#pragma once

#include <string>

namespace CLI {
class App;
class Error;
}  // namespace CLI

namespace sixfold::control {

/// Returns a message that names the subcommand, states the error and refers to --help.
std::string UsageError(const CLI::App* app, const CLI::Error& error);

}  // namespace sixfold::control
