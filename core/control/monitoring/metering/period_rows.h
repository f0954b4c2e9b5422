// PeriodRows addresses the rows of one time series in a KeyStore. The key of a row is the prefix of
// the series and the number of the row's period since 1970, as a big-endian u32.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "core/control/store/state/key_store.h"

namespace sixfold::control {

inline constexpr int64_t kMinuteSeconds = 60;
inline constexpr int64_t kHourSeconds = 3'600;
inline constexpr int64_t kDaySeconds = 86'400;
/// Hourly rows are retained for 15 months, as in CloudWatch.
inline constexpr int64_t kHourRetentionSeconds = 455 * kDaySeconds;

class PeriodRows {
 public:
  /// `store` must outlive the object. `name` must not be a prefix of another series' name plus a
  /// zero byte.
  PeriodRows(const KeyStore& store, const std::string& name, int64_t period_s)
      : store_(store), prefix_(name + '\0'), period_s_(period_s) {}

  /// Returns the key of the row whose period contains the Unix time `at_s`.
  std::string Key(int64_t at_s) const;
  /// Calls `visit` for each row whose period overlaps [from_s, to_s), in the order of time.
  Status Scan(int64_t from_s, int64_t to_s,
              const std::function<void(int64_t start_s, std::string_view row)>& visit) const;
  /// Adds to `changes` the deletion of the rows that start before `before_s`.
  Status DeleteBefore(int64_t before_s, KeyStore::Changes* changes) const;

 private:
  const KeyStore& store_;
  const std::string prefix_;
  const int64_t period_s_;
};

}  // namespace sixfold::control
