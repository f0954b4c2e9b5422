// Builds the file system that the processes of a sandbox see:
//
//   /data                      The volume, through FUSE
//   /usr/{bin,lib,share}, ...  The host's programs and libraries, read-only
//   /etc                       A few files that libraries need, and the instance's configuration
//   /dev, /run, /tmp           Four harmless devices, and private directories in memory
//
// Nothing else of the host is visible, not even /proc.
#pragma once

#include <string>
#include <string_view>

#include "core/base/unique_fd.h"
#include "core/postgres/sandbox/account.h"

namespace sixfold::postgres {

inline constexpr char kHandoffLibraryPath[] = "/etc/handoff.so";

/// Mounts that file system, and makes it the root of this process, which must have a mount
/// namespace of its own. `directory` is the instance's working directory. Returns the descriptor of
/// /dev/fuse. Errors name the missing device or permission, and the remedy.
StatusOr<UniqueFd> EnterSandboxRoot(const std::string& directory, const Account& account,
                                    std::string_view handoff_library);

}  // namespace sixfold::postgres
