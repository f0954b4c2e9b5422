// Starts the programs of PostgreSQL on a data directory, for the writer as well as for a reader.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "core/postgres/postmaster/client_channel.h"
#include "core/postgres/postmaster/end_latch.h"
#include "core/postgres/postmaster/installation.h"
#include "core/postgres/postmaster/work_directory.h"
#include "core/postgres/sandbox/mounted_program.h"

namespace sixfold::postgres {

/// Holds what one run of PostgreSQL needs from its instance. The references must outlive the run.
struct Launch {
  WorkDirectory& directory;
  const ClientChannel& channel;
  Installation installation;
  MountOptions mount;
  TextMap settings;              // For the command line, without the fixed ones.
  uint64_t max_connections = 0;  // The default of the instance.
};

/// Runs a program such as initdb to its end, and returns its output. Fails if `latch` ends first.
StatusOr<std::vector<std::string>> RunTool(const Launch& launch, storage::files::FileSystem& files,
                                           const EndLatch& latch, std::vector<std::string> command);

/// Starts the server, without waiting for its recovery. Its exit ends `latch`, which must outlive
/// the result.
StatusOr<std::unique_ptr<MountedProgram>> StartPostmaster(const Launch& launch,
                                                          const TextMap& fixed_settings,
                                                          storage::files::FileSystem& files,
                                                          EndLatch& latch);
/// Returns true once the server accepts connections.
bool IsPostmasterReady(storage::files::FileSystem& files);

}  // namespace sixfold::postgres
