#include "cmd/sixfoldctl/command/help.h"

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

/// Omits the relations between options, and the type of arguments that accept any text.
class HelpFormatter final : public CLI::Formatter {
 public:
  HelpFormatter() { label("Positionals", "Arguments"); }

  std::string make_option_opts(const CLI::Option* option) const override {
    if (option->get_positional() && option->get_type_name() == "TEXT") return "";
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
  const bool no_command =
      command->get_require_subcommand_min() > 0 && command->get_subcommands().empty();
  return fmt::format("{}: {}\nRun `{} --help` for more information.\n", words,
                     no_command ? MissingCommandMessage(*command, app->remaining(/*recurse=*/true))
                                : std::string(error.what()),
                     words);
}

void SetHelpFormat(CLI::App& app) { app.formatter(std::make_shared<HelpFormatter>()); }

void AddSynonyms(CLI::App& app) {
  constexpr std::pair<const char*, const char*> kSynonyms[] = {
      {"add", "create"}, {"change", "modify"}, {"remove", "delete"}};
  for (CLI::App* const command : app.get_subcommands([](CLI::App*) { return true; })) {
    for (const auto& [first, second] : kSynonyms) {
      const std::vector<CLI::App*> verbs =
          command->get_subcommands([one = first, other = second](CLI::App* verb) {
            return verb->check_name(one) || verb->check_name(other);
          });
      if (verbs.size() == 1 && verbs[0]->get_aliases().empty())
        verbs[0]->alias(verbs[0]->get_name() == first ? second : first);
    }
  }
}

int PrintHelp(const CLI::App& app, const std::vector<std::string>& words) {
  const CLI::App* command = &app;
  std::string name = app.get_name();
  for (const std::string& word : words) {
    const std::vector<const CLI::App*> found =
        command->get_subcommands([&](const CLI::App* each) { return each->check_name(word); });
    if (found.empty()) {
      fmt::print(
          stderr,
          "sixfoldctl help: unknown command {}\nRun `sixfoldctl --help` for more information.\n",
          fmt::join(words, " "));
      return 1;
    }
    command = found.front();
    name += " " + word;
  }
  fmt::print("{}", app.get_formatter()->make_help(command, name, CLI::AppFormatMode::Normal));
  return 0;
}

}  // namespace sixfold::control
