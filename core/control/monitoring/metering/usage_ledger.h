// UsageLedger stores what each cluster has used in each second. Every kind of usage is a rate, such
// as a capacity, a size or bytes per second, and its total for a period is the integral. A run of
// seconds with the same rate takes one entry, so steady usage takes almost no space.
//
//   key                      value
//   "c" cluster              the cluster's UsageCursor
//   "u" cluster "\0" hour    a row with the runs of that hour
//   "v" cluster "\0" hour    a row with one run per item, which has the hour's average rate
//
// A row is a list of items. Each has its name, the number of its runs, and for each run the first
// second and the end in the hour (u16) and the rate (f64).
//
// Invariants
// 1. The usage before a cluster's cursor is final: Record() ignores it. Usage and cursor are
//    written atomically, so no crash makes a second count twice.
// 2. An hour moves from "u" to "v" after 7 days, and is deleted after 455 days.
//
// The class is not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/control/monitoring/metering/period_rows.h"

namespace sixfold::control {

inline constexpr int64_t kSecondRetentionSeconds = 7 * kDaySeconds;

/// Holds the state from which the metering of a cluster continues.
struct UsageCursor {
  int64_t until_s = 0;  // The first second that is not metered yet; 0 for a new cluster.
  uint64_t storage_bytes = 0;
  uint64_t backup_bytes = 0;
  uint64_t vdl = 0;  // The volume durable LSN up to which writes are metered.
  std::string volume = {};
  uint64_t epoch = 0;  // The last epoch whose skipped LSNs have been deducted from the writes.
};

/// States that `item` had the rate `rate` from `from_s` until the time of the new cursor.
struct UsageRate {
  std::string item;
  double rate = 0;
  int64_t from_s = 0;
};

/// Maps items to their totals.
using UsageTotals = std::map<std::string, double>;

class UsageLedger {
 public:
  /// `store` must outlive the object.
  explicit UsageLedger(KeyStore& store) : store_(store) {}

  /// Reads the cursors. Call it once, before any other method.
  Status Load();
  /// Returns the cursor of every cluster that has usage.
  const std::map<std::string, UsageCursor>& cursors() const { return cursors_; }

  /// Records the usage between the cluster's cursor and `next`, which becomes its cursor.
  void Record(const std::string& cluster, const std::vector<UsageRate>& rates,
              const UsageCursor& next);
  /// Passes all recorded usage to KeyStore::WriteLater(). If that fails, the next call tries again.
  Status Flush();
  /// Applies invariant 2, and forgets the clusters that have no usage left.
  Status Expire(int64_t now_s);
  /// Returns the flushed usage of a cluster in the period [from_s, to_s).
  StatusOr<UsageTotals> Totals(const std::string& cluster, int64_t from_s, int64_t to_s) const;

  /// Holds the seconds [begin, end) of one hour.
  struct Run {
    uint16_t begin = 0;
    uint16_t end = 0;
    double rate = 0;
  };
  using Row = std::map<std::string, std::vector<Run>>;

 private:
  PeriodRows SecondRows(const std::string& cluster) const;
  PeriodRows HourRows(const std::string& cluster) const;
  /// Adds to `changes` the row `key` with the runs of `row` appended.
  Status Append(const std::string& key, const Row& row, KeyStore::Changes* changes) const;
  Status ExpireCluster(const std::string& cluster, int64_t now_s, KeyStore::Changes* changes) const;

  KeyStore& store_;
  std::map<std::string, UsageCursor> cursors_;
  /// The usage that is not flushed yet, by cluster and by the start of the hour. A cluster is
  /// present if its cursor has changed.
  std::map<std::string, std::map<int64_t, Row>> pending_;
};

}  // namespace sixfold::control
