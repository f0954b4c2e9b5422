// DueModifications applies the pending modifications of clusters and instances during their
// maintenance windows. Each parameter is applied separately, so that one that is refused does not
// hold up the others. It stays pending, and is tried again.
#pragma once

#include <set>
#include <string>

#include "core/rds/action/action.h"

namespace sixfold::rds {

class DueModifications {
 public:
  /// Applies those whose window is open. `clusters` is the result of ControlClient::ListClusters().
  void Apply(const Call& call, const std::vector<Json>& clusters);

 private:
  std::set<std::string> logged_;  // The failures of the previous call.
};

}  // namespace sixfold::rds
