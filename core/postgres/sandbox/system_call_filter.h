// Denies the system calls through which a sandbox could affect the host despite its namespaces.
#pragma once

#include "core/base/status.h"

namespace sixfold::postgres {

/// Installs a seccomp(2) filter that this process and its descendants cannot remove. It denies the
/// kernel's keyrings, and the ioctl requests of file systems. With one of those, any process of the
/// user that has unlocked an fscrypt directory could lock it again.
Status InstallSystemCallFilter();

}  // namespace sixfold::postgres
