// Implements RecentCursor for a TrieEnv. The returned views, including those of long keys, are
// valid as long as the environment is open.
#pragma once

#include "storage/recent/env/recent_cursor.h"
#include "storage/recent/trie/trie_path.h"

namespace sixfold::storage {

class TrieCursor final : public RecentCursor {
 public:
  /// The environment must outlive the cursor.
  explicit TrieCursor(const TrieEnv& env) : env_(env), path_(env) {}

  Status Renew(Lsn snapshot) override;
  StatusOr<bool> Get(std::string_view user_key, RecentVersion* version) override;
  Status SeekForward(std::string_view target) override;
  Status SeekBackward(std::string_view target) override;
  Status Next() override;
  Status Prev() override;
  StatusOr<size_t> TakeRows(std::string_view limit, std::span<RowView> rows) override;
  StatusOr<std::string> UnchangedUntil(std::string_view from, std::string_view to,
                                       Lsn since) const override;

 private:
  /// Moves from the key at the end of the path to the nearest key that has a visible version.
  /// `moved` is the result of moving the path.
  Status Settle(Status moved, TriePath::Direction direction);
  Status Emit(const LoggedVersion& logged);

  const TrieEnv& env_;
  TriePath path_;
};

}  // namespace sixfold::storage
