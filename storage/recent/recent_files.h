// Finds, opens and removes the files of an environment (recent_env.h) of the recent layer.
#pragma once

#include <memory>
#include <string>

#include "storage/recent/env/recent_env.h"

namespace sixfold::storage {

/// Returns NotFound if there is no environment in `directory`.
Status FindRecentEnv(const std::string& directory);
/// Opens an environment for reading. Returns DataLoss if its header is corrupt or belongs to
/// another environment.
StatusOr<std::unique_ptr<RecentEnv>> OpenRecentEnv(const std::string& directory);
/// Removes the files of an environment. Processes that have them open can continue to read them.
Status RemoveRecentEnv(const std::string& directory);

}  // namespace sixfold::storage
