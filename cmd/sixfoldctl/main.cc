// sixfoldctl is the command-line client of sixfoldd's API.
#include <CLI/CLI.hpp>
#include <cstdlib>

#include "cmd/sixfoldctl/all_commands.h"
#include "cmd/sixfoldctl/command/help.h"
#include "cmd/sixfoldctl/command/outcome.h"
#include "core/base/disk/private_files.h"
#include "core/base/os/shell_quote.h"
#include "core/cluster/release/release.h"

namespace sixfold::control {
namespace {

std::string DefaultConfigPath() {
  const char* const path = std::getenv("SIXFOLD_CONFIG");
  return path != nullptr && *path != 0 ? path : kInstalledConfig;
}

struct GlobalOptions {
  std::string program;  // The name by which sixfoldctl was called.
  std::string config_path = DefaultConfigPath();
  std::string cluster_id;
  bool as_json = false;
};

void AddGlobalOptions(CLI::App& app, GlobalOptions& options) {
  app.set_version_flag("--version", ThisRelease().ToString());
  app.add_option("--config", options.config_path,
                 fmt::format("Use this configuration file, the same as sixfoldd's (default: {})",
                             options.config_path))
      ->type_name("FILE");
  app.add_option("--cluster", options.cluster_id, "Manage this cluster, as shown by `cluster list`")
      ->type_name("ID");
  app.add_flag("--json", options.as_json, "Print the result as JSON");
  app.require_subcommand(1);
  app.fallthrough();  // Global options may also follow the subcommand.
}

int RunParsedCommand(const std::vector<std::unique_ptr<Command>>& commands,
                     const GlobalOptions& options) {
  std::string program = ShellQuote(options.program);
  if (options.config_path != DefaultConfigPath())
    program += " --config " + ShellQuote(options.config_path);
  SetHintContext({program, ""});
  for (const auto& command : commands)
    if (command->parsed() && !command->needs_config())
      return command->Run({{.config_path = options.config_path}, options.as_json});
  const auto config = LoadConfig(options.config_path, MissingPassword::kIgnore);
  if (absl::IsNotFound(config.status()) && options.config_path == kInstalledConfig)
    return ReportFailure(
        fmt::format("{}. To use another file, such as sixfold-dev/sixfold.yaml, pass --config or "
                    "set SIXFOLD_CONFIG",
                    MessageOf(config.status())));
  if (!config.ok()) return ReportFailure(config.status());
  const auto selected = SelectCluster(*config, options.cluster_id);
  if (!selected.ok()) return ReportFailure(selected.status());
  SetHintContext({program, options.cluster_id});
  for (const auto& command : commands)
    if (command->parsed())
      return command->Run({*selected, options.as_json, !options.cluster_id.empty()});
  return ReportFailure("specify a command; `sixfoldctl --help` lists them");
}

int RunCommandLine(int argc, char** argv) {
  CLI::App app("Monitor and manage a Sixfold cluster. Most commands have the form NOUN VERB.");
  SetHelpFormat(app);
  GlobalOptions options{.program = argv[0]};
  AddGlobalOptions(app, options);
  const auto commands = AddAllCommands(app);
  std::vector<std::string> help_words;
  auto* const help = app.add_subcommand("help", "Show the commands, or the options of one command");
  help->group("Get help");
  help->add_option("command", help_words, "Command to describe, such as `snapshot copy`");
  app.failure_message(UsageError);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 1;
  }
  return help->parsed() ? PrintHelp(app, help_words) : RunParsedCommand(commands, options);
}

}  // namespace
}  // namespace sixfold::control

int main(int argc, char** argv) {
  sixfold::UsePrivateUmask();
  return sixfold::control::RunCommandLine(argc, argv);
}
