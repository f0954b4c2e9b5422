// Finds the largest tables, for `sixfoldctl table list` and the console.
#pragma once

#include <string>

#include "core/base/status.h"

namespace sixfold::server {

class Server;

/// Returns the reply to the control request `tables`. It samples every table, so it may block.
/// Returns Unavailable if the volume cannot be read.
StatusOr<std::string> DescribeLargestTables(Server& server, uint64_t limit);

}  // namespace sixfold::server
