// Verifies the history of a base store, group by group (history_check.h). History cannot be
// repaired from another copy, so a group with a corrupt entry gives up all of its history. The copy
// then reports a shorter backtrack window, and readers use another copy.
#pragma once

#include <string>

#include "storage/copy/base_store.h"
#include "storage/copy/group/history_check.h"

namespace sixfold::storage {

/// The position of one pass. Its steps must not run concurrently with other changes of the store.
class HistoryScrubber {
 public:
  struct Step {
    size_t bytes = 0;
    Status corruption;  // The corrupt entry that made this step discard history, if any.
    bool ends_pass = false;
  };

  /// Verifies about `bytes` more. The call after the end of a pass starts the next one.
  StatusOr<Step> Advance(BaseStore& base, size_t bytes);

 private:
  StatusOr<Step> CheckGroup(BaseStore& base, size_t index, size_t bytes);

  std::string begin_;  // The first key of the group that is being verified.
  GroupId group_;      // The group to which `position_` refers.
  HistoryPosition position_;
};

}  // namespace sixfold::storage
