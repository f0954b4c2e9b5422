#include "core/postgres/postmaster/postmaster.h"

#include "core/base/log.h"
#include "core/postgres/postmaster/settings.h"

namespace sixfold::postgres {

StatusOr<std::vector<std::string>> RunTool(const Launch& launch, storage::files::FileSystem& files,
                                           const EndLatch& latch,
                                           std::vector<std::string> command) {
  command.front() = launch.installation.PathOf(command.front());
  command.push_back(fmt::format("--pgdata={}", kDataDirectory));
  std::vector<std::string> output;
  SandboxSpec spec{.directory = launch.directory.path(),
                   .command = std::move(command),
                   .on_output = [&output](std::string_view line) { output.emplace_back(line); }};
  ASSIGN_OR_RETURN(const auto tool, MountedProgram::Start(std::move(spec), files, launch.mount));
  RETURN_IF_ERROR(latch.Await([&] { return tool->sandbox().outcome().has_value(); }));
  RETURN_IF_ERROR(tool->sandbox().Wait());
  return output;
}

StatusOr<std::unique_ptr<MountedProgram>> StartPostmaster(const Launch& launch,
                                                          const TextMap& fixed_settings,
                                                          storage::files::FileSystem& files,
                                                          EndLatch& latch) {
  TextMap settings = fixed_settings;
  settings.insert(launch.settings.begin(), launch.settings.end());
  SandboxSpec spec{.directory = launch.directory.path(),
                   .command = OptionsOf(settings),
                   .client_channel = launch.channel.postmaster_end(),
                   .on_output = [](std::string_view line) { log::Info("postgres: {}", line); },
                   .on_exit = [&latch](const Status& outcome) { latch.End(outcome); }};
  spec.command.insert(spec.command.begin(), launch.installation.PathOf("postgres"));
  return MountedProgram::Start(std::move(spec), files, launch.mount);
}

/// Reads the last line of postmaster.pid, as pg_ctl does.
bool IsPostmasterReady(storage::files::FileSystem& files) {
  char bytes[1024];
  const auto file = files.Lookup(storage::files::kRootId, "postmaster.pid");
  const size_t count = file.ok() ? files.Read(file->id, 0, bytes).value_or(0) : 0;
  return std::string_view(bytes, count).ends_with("\nready   \n");
}

}  // namespace sixfold::postgres
