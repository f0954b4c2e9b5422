// Creates, opens and removes the environments (recent_env.h) of the recent layer. This is the only
// place that knows the classes and the files of both formats.
#pragma once

#include <memory>
#include <string>

#include "storage/recent/env/recent_writer.h"

namespace sixfold::storage {

/// Creates an empty environment, and replaces whatever is at `directory`. `map_bytes` limits the
/// tree of RecentFormat::kLmdb.
StatusOr<std::unique_ptr<RecentWriter>> CreateRecentWriter(RecentFormat format,
                                                           const std::string& directory,
                                                           size_t map_bytes);
/// Returns the format of the environment in `directory`, or NotFound if there is none.
StatusOr<RecentFormat> RecentFormatOf(const std::string& directory);
/// Opens an environment for reading. Returns DataLoss if its header is corrupt or belongs to
/// another environment.
StatusOr<std::unique_ptr<RecentEnv>> OpenRecentEnv(const std::string& directory);
/// Removes the files of an environment. Processes that have them open can continue to read them.
Status RemoveRecentEnv(const std::string& directory);

}  // namespace sixfold::storage
