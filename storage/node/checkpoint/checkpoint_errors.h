// Tracks the checkpoint errors of each copy, so that an error is logged once rather than at every
// attempt.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::storage {

class CheckpointErrors {
 public:
  /// Records the result of a checkpoint of `copy`, which is stored in `directory`. Returns a
  /// message to log if an error is new, has changed its status code, or has ended. Otherwise
  /// returns "".
  std::string Update(CopyId copy, std::string_view directory, const Status& status);

 private:
  std::map<CopyId, StatusCode> errors_;
};

}  // namespace sixfold::storage
