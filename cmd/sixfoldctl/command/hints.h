// Completes the commands that messages suggest. The processes that write a message do not know how
// sixfoldctl was called, so a pasted command would lack --config, or reach another cluster.
#pragma once

#include <string>
#include <string_view>

namespace sixfold::control {

struct HintContext {
  std::string program = "sixfoldctl";  // The shell words for the program and its --config.
  std::string cluster;                 // The value of --cluster, or empty.
};

/// Sets the context for the whole process. Only main.cc calls it, before the command runs.
void SetHintContext(HintContext context);

/// Returns `message` with the context in each command that follows a backquote, "(" or ": ".
std::string CompleteHints(std::string_view message);

}  // namespace sixfold::control
