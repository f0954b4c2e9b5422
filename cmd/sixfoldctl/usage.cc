#include "cmd/sixfoldctl/usage.h"

#include <fmt/ranges.h>

#include <CLI/CLI.hpp>

namespace sixfold::control {
namespace {

/// Returns the message for a command whose required subcommand is missing or unknown.
std::string MissingCommandMessage(const CLI::App& command,
                                  const std::vector<std::string>& unknown) {
  if (!unknown.empty()) return fmt::format("unknown command {}", unknown.front());
  std::vector<std::string> names;
  for (const CLI::App* each : command.get_subcommands([](const CLI::App*) { return true; }))
    names.push_back(each->get_name());
  return fmt::format("specify a command: {}", fmt::join(names, ", "));
}

}  // namespace

std::string UsageError(const CLI::App* app, const CLI::Error& error) {
  const CLI::App* command = app;
  std::string words = "sixfoldctl";
  while (!command->get_subcommands().empty()) {
    command = command->get_subcommands().back();
    words += " " + command->get_name();
  }
  const bool no_command =
      command->get_require_subcommand_min() > 0 && command->get_subcommands().empty();
  return fmt::format("{}: {}\nRun `{} --help` for more information.\n", words,
                     no_command ? MissingCommandMessage(*command, app->remaining(/*recurse=*/true))
                                : std::string(error.what()),
                     words);
}

}  // namespace sixfold::control
