// LoadHistory stores the average active sessions of each instance by wait, statement, user, host
// and database. Instances sample their sessions every second (LoadSamples). The samples are
// aggregated by minute and retained for seven days in <data_dir>/load:
//
//   key                             value
//   "m" instance "\0" minute (u32)  the LoadRows of that minute
//   "t" XXH3 of a string (u64)      the day of its last use (u32), then the string
//
// Minutes and days count from 1970 and are big-endian. The current minute is held only in memory
// and is lost when sixfoldd exits. The class is not thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/control/monitoring/load/recent_load.h"
#include "core/control/store/state/key_store.h"

namespace sixfold::control {

class LoadHistory {
 public:
  /// Opens the history in `directory`, creating it if necessary.
  static StatusOr<std::unique_ptr<LoadHistory>> Open(const std::string& directory);

  /// Adds an instance's reply to the `load` command. Returns the Unix time to pass as `after` in
  /// the next command, or InvalidArgument if the reply is malformed.
  StatusOr<int64_t> Add(const std::string& instance, std::string_view answer);
  /// Returns the series that match `query`, heaviest first.
  StatusOr<std::vector<LoadSeries>> Query(const LoadQuery& query) const;
  /// Returns the samples of the last hour, by the second.
  const RecentLoad& recent() const { return recent_; }

 private:
  using DimensionHashes =
      std::array<uint64_t, kStoredLoadDimensions>;  // The hashes of one string per dimension.
  struct Minute {
    uint32_t number = 0;
    std::map<DimensionHashes, uint32_t> seconds;  // Active session-seconds.
  };

  explicit LoadHistory(std::unique_ptr<KeyStore> store) : store_(std::move(store)) {}
  Status AddToMinute(const std::string& instance, const RecentLoad::Row& row);
  /// Writes a completed minute to the store and clears it.
  Status FlushMinute(const std::string& instance, Minute& minute);
  void DropExpired(uint32_t minute, KeyStore::Changes* changes);
  StatusOr<std::string> TextOf(uint64_t hash) const;

  std::unique_ptr<KeyStore> store_;
  RecentLoad recent_;
  std::map<std::string, Minute> current_minutes_;
  std::map<uint64_t, std::string> strings_;  // Strings used in the current minutes, by hash.
  /// The day on which expired entries were last deleted.
  uint32_t dropped_day_ = 0;
};

}  // namespace sixfold::control
