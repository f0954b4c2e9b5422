#include "cmd/sixfoldctl/command/help.h"

#include <fmt/ranges.h>

#include <CLI/CLI.hpp>

#include "cmd/sixfoldctl/command/suggestions.h"
#include "core/base/input/spelling.h"

namespace sixfold::control {
namespace {

/// Explains an error in the use of `command`. `unknown` has the words that were not recognized.
std::string UsageProblem(const CLI::App& command, const std::vector<std::string>& unknown,
                         const CLI::Error& error) {
  if (command.get_require_subcommand_min() > 0) {
    if (!unknown.empty() && !unknown[0].starts_with('-'))
      return "unknown command " + unknown[0] + DidYouMean(SuggestCommand(command, unknown[0]));
    if (command.get_parent() == nullptr) return "specify a command, such as `status`";
    return fmt::format("specify a command: {}", fmt::join(SubcommandNames(command), ", "));
  }
  for (const std::string& word : unknown) {
    const std::string name = word.substr(0, word.find('='));
    if (name.starts_with("--") && name != "--")
      return "unknown option " + name + DidYouMean(SuggestOption(command, name));
  }
  return error.what();
}

/// Omits the relations between options, the ranges of quantities, and the type of arguments that
/// accept any text.
class HelpFormatter final : public CLI::Formatter {
 public:
  HelpFormatter() { label("Positionals", "Arguments"); }

  std::string make_option_opts(const CLI::Option* option) const override {
    if (option->get_positional() && option->get_type_name() == "TEXT") return "";
    if (const std::string type = option->get_type_name();
        type.starts_with("DURATION:") || type.starts_with("SIZE:"))
      return " " + type.substr(0, type.find(':'));
    if (option->get_type_name().starts_with("UINT:")) return " NUMBER";
    const std::string text = Formatter::make_option_opts(option);
    return text.substr(0, std::min(text.find(" Needs:"), text.find(" Excludes:")));
  }
};

}  // namespace

std::string UsageError(const CLI::App* app, const CLI::Error& error) {
  const CLI::App* command = app;
  std::string words = "sixfoldctl";
  while (!command->get_subcommands().empty()) {
    command = command->get_subcommands().back();
    words += " " + command->get_name();
  }
  return fmt::format("{}: {}\nRun `{} --help` for more information.\n", words,
                     UsageProblem(*command, app->remaining(/*recurse=*/true), error), words);
}

void SetHelpFormat(CLI::App& app) { app.formatter(std::make_shared<HelpFormatter>()); }

int PrintHelp(const CLI::App& app, const std::vector<std::string>& words) {
  const CLI::App* command = &app;
  std::string name = app.get_name();
  for (const std::string& word : words) {
    const std::vector<const CLI::App*> found =
        command->get_subcommands([&](const CLI::App* each) { return each->check_name(word); });
    if (found.empty()) {
      fmt::print(
          stderr,
          "sixfoldctl help: unknown command {}{}\nRun `sixfoldctl --help` for more information.\n",
          fmt::join(words, " "), DidYouMean(SuggestCommand(*command, word)));
      return 1;
    }
    command = found.front();
    name += " " + word;
  }
  fmt::print("{}", app.get_formatter()->make_help(command, name, CLI::AppFormatMode::Normal));
  return 0;
}

}  // namespace sixfold::control
