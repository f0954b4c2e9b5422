// Lists the keys of a base store that have changed since an LSN of the backtrack window. It merges
// the runs of the change index (change_index.h), and reads only the rows and retained tombstones
// that their ranges cover.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/copy/base_reader.h"

namespace sixfold::storage {

/// The changed keys in the first part of a key range.
struct ChangedKeySlice {
  std::vector<std::string> keys;      // In no particular order, and possibly repeated.
  std::optional<std::string> resume;  // The key at which the rest of the range begins, if any.
};

/// Returns the keys from `begin` on whose newest change in the base store is above `since`. It
/// stops at `end`, at a boundary between groups, or after reading `keys_max` stored keys. An empty
/// `end` means no upper bound. Returns OutOfRange if `since` is below the group's window floor,
/// and NotHeld() if another storage node holds some of the keys.
StatusOr<ChangedKeySlice> ReadChangedKeys(BaseView& view, Lsn since, std::string_view begin,
                                          std::string_view end, size_t keys_max);

}  // namespace sixfold::storage
