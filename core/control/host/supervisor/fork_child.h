// Forks the children of sixfoldd without letting them run its signal handlers.
#pragma once

#include <sys/types.h>

namespace sixfold::control {

/// Works like fork(2), but the child has the default action for the signals that sixfoldd handles
/// or ignores, and blocks none. A plain fork() leaves a moment in which the child runs the event
/// loop's handler. That writes to a pipe which the parent reads, so a SIGTERM for the child would
/// shut down sixfoldd.
pid_t ForkChild();

}  // namespace sixfold::control
