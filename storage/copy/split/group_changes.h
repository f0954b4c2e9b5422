// The file `splits` of a base (docs/formats/base.md): splits and merges of groups that were logged
// and are not done in this base yet, in the order of the log.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "storage/log/record.h"

namespace sixfold::storage {

StatusOr<std::vector<GroupChange>> LoadGroupChanges(const std::string& base_directory);
Status StoreGroupChanges(const std::string& base_directory,
                         const std::vector<GroupChange>& changes);
std::string EncodeGroupChanges(const std::vector<GroupChange>& changes);
StatusOr<std::vector<GroupChange>> DecodeGroupChanges(std::string_view bytes);

}  // namespace sixfold::storage
