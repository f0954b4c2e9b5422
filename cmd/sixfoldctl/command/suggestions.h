// Finds the command or option that a user probably meant.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}  // namespace CLI

namespace sixfold::control {

std::vector<std::string> SubcommandNames(const CLI::App& command);

/// Returns the replacement for `word`, which is not a subcommand of `command`, or an empty string.
/// It recognizes a synonym of a verb, a verb without its noun, and a typing error.
std::string SuggestCommand(const CLI::App& command, const std::string& word);

/// Returns the option of `command` or of its parents that resembles `word`, or an empty string.
std::string SuggestOption(const CLI::App& command, const std::string& word);

}  // namespace sixfold::control
