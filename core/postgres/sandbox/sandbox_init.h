// Implements the processes that set up a sandbox and stay in it as the parents of its program:
//
//   instance -> sixfold-postgres --sandbox -> init (PID 1) -> program
//
// The first creates the namespaces (namespaces(7)) for mounts, PIDs and System V IPC. Unless it
// runs as root, it creates one for users too, which grants the permission to mount. Init enters the
// root of sandbox_root.h, starts the program without any privilege, and forwards signals to it.
//
// When the program or the instance ends, init kills all processes. It keeps /dev/fuse open until
// then, so that no backend can report an I/O error for a commit that may still become durable.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::postgres {

/// Runs the program `command`, which ends with a null pointer, and returns its exit status. The
/// process must have one thread, and the descriptors of sandbox_layout.h. If the sandbox cannot be
/// created, prints the reason and returns topology::kCannotWorkStatus.
int RunSandbox(const std::string& directory, char* const* command,
               std::string_view handoff_library);

}  // namespace sixfold::postgres
