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
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/control/state/key_store.h"

namespace sixfold::control {

/// A dimension by which load can be grouped. The values are also indexes into a stored row.
enum class LoadDimension : uint8_t { kWait, kStatement, kUser, kHost, kDatabase };
inline constexpr size_t kLoadDimensions = 5;

struct LoadQuery {
  std::string instance;
  int64_t from_s = 0;  // Unix time, at a whole minute.
  int64_t to_s = 0;    // Unix time, exclusive.
  int64_t step_s = 60;
  LoadDimension by = LoadDimension::kWait;
  size_t max_series = 10;  // The number of series to return, heaviest first.
  /// Restricts the load to one value in each dimension that is set. The values are series names.
  std::array<std::optional<std::string>, kLoadDimensions> filters{};
};

/// The load that belongs to one value of a dimension.
struct LoadSeries {
  std::string name;
  double average = 0;          // Average active sessions over the whole period.
  std::vector<double> values;  // Average active sessions in each step.
};

class LoadHistory {
 public:
  /// Opens the history in `directory`, creating it if necessary.
  static StatusOr<std::unique_ptr<LoadHistory>> Open(const std::string& directory);

  /// Adds an instance's reply to the `load` command. Returns the Unix time to pass as `after` in
  /// the next command, or InvalidArgument if the reply is malformed.
  StatusOr<int64_t> Add(const std::string& instance, std::string_view answer);
  /// Returns the series that match `query`, heaviest first.
  StatusOr<std::vector<LoadSeries>> Query(const LoadQuery& query) const;

 private:
  using DimensionHashes =
      std::array<uint64_t, kLoadDimensions>;  // The hashes of one string per dimension.
  struct Minute {
    uint32_t number = 0;
    std::map<DimensionHashes, uint32_t> seconds;  // Active session-seconds.
  };

  explicit LoadHistory(std::unique_ptr<KeyStore> store) : store_(std::move(store)) {}
  /// Writes a completed minute to the store and clears it.
  Status FlushMinute(const std::string& instance, Minute& minute);
  void DropExpired(uint32_t minute, KeyStore::Changes* changes);
  StatusOr<std::string> TextOf(uint64_t hash) const;

  std::unique_ptr<KeyStore> store_;
  std::map<std::string, Minute> current_minutes_;
  std::map<uint64_t, std::string> strings_;  // Strings used in the current minutes, by hash.
  /// The day on which expired entries were last deleted.
  uint32_t dropped_day_ = 0;
};

}  // namespace sixfold::control
