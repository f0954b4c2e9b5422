// Formats the help texts, and the error message for an invalid command line.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
class Error;
}  // namespace CLI

namespace sixfold::control {

/// Returns a message that names the subcommand, states the error and refers to --help.
std::string UsageError(const CLI::App* app, const CLI::Error& error);

/// Sets the layout of the help texts. Must be called before any subcommand is added.
void SetHelpFormat(CLI::App& app);

/// Prints the same text as --help for the command that `words` name, or for the program if there
/// are none. Returns the exit status.
int PrintHelp(const CLI::App& app, const std::vector<std::string>& words);

}  // namespace sixfold::control
