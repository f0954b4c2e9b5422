// LoadHistory: the average active sessions of each instance, by wait, statement, user, host and
// database: what the instances count every second (LoadSamples), summed up by the minute and kept
// for seven days in D/load.
//
//   "m" instance "\0" minute      u32, big endian; minutes since 1970
//       -> LoadRow …              the sums of one minute
//   "t" XXH3 of a text            u64
//       -> day u32, text          when it was last used
//
// The minute that runs is in memory: a sixfoldd that dies loses it.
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

/// By what load is grouped; also the places in a LoadRow.
enum class LoadDimension : uint8_t { kWait, kStatement, kUser, kHost, kDatabase };
inline constexpr size_t kLoadDimensions = 5;

struct LoadQuery {
  std::string instance;
  int64_t from_s = 0;  // since 1970, UTC; whole minutes
  int64_t to_s = 0;    // exclusive
  int64_t step_s = 60;
  LoadDimension by = LoadDimension::kWait;
  size_t most = 10;  // the heaviest
  /// By dimension: the load of this alone, as a series is named.
  std::array<std::optional<std::string>, kLoadDimensions> only{};
};

struct LoadSeries {
  std::string name;
  double average = 0;          // active sessions over the whole time
  std::vector<double> values;  // … of each step
};

class LoadHistory {
 public:
  static StatusOr<std::unique_ptr<LoadHistory>> Open(const std::string& directory);

  /// Takes what an instance answered to `load`; gives the second to ask after next time.
  StatusOr<int64_t> Add(const std::string& instance, std::string_view answer);
  /// The heaviest first.
  StatusOr<std::vector<LoadSeries>> Ask(const LoadQuery& query) const;

 private:
  using Kind = std::array<uint64_t, kLoadDimensions>;  // hashes of texts
  struct Minute {
    uint32_t number = 0;
    std::map<Kind, uint32_t> seconds;  // of one session at work
  };

  explicit LoadHistory(std::unique_ptr<KeyStore> store) : store_(std::move(store)) {}
  Status Finish(const std::string& instance, Minute& minute);
  void DropOld(uint32_t minute, KeyStore::Changes* changes);
  StatusOr<std::string> TextOf(uint64_t hash) const;

  std::unique_ptr<KeyStore> store_;
  std::map<std::string, Minute> running_;
  std::map<uint64_t, std::string> texts_;  // used in running minutes
  uint32_t dropped_day_ = 0;
};

}  // namespace sixfold::control
