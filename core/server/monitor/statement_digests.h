// What statements of one kind took together, by database and digest text: the figures of
// performance_schema.events_statements_summary_by_digest.
//
// A session finds the Digest of a statement once for each plan it keeps; adding to it takes a lock
// that sessions share only where their ids meet. Beyond kMaxDigests new kinds of statements go to
// one Digest without a text. Thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/server/monitor/statement_sums.h"

namespace sixfold::server {

class StatementDigest {
 public:
  static constexpr size_t kBuckets = 96;  // of a run's duration: three for each doubling

  struct Sums : StatementSums {
    int64_t first_us = INT64_MAX, last_us = 0;
    std::array<uint32_t, kBuckets> durations{};

    void Add(const StatementRun& run);
    void Add(const Sums& other);
    /// The duration that `share` of the runs did not exceed, rounded up to its bucket's end.
    uint64_t Quantile(double share) const;
  };

  StatementDigest(std::string schema, std::string text, std::string sample)
      : schema_(std::move(schema)), text_(std::move(text)), sample_(std::move(sample)) {}

  void Add(ConnectionId session, const StatementRun& run);
  Sums sums() const;
  void Forget();
  const std::string& schema() const { return schema_; }
  const std::string& text() const { return text_; }      // empty: of all that found no room
  const std::string& sample() const { return sample_; }  // the first one, without its passwords

 private:
  struct alignas(64) Part {
    mutable Mutex mutex;
    Sums sums ABSL_GUARDED_BY(mutex);
  };

  const std::string schema_, text_, sample_;
  std::array<Part, 4> parts_;
};

class StatementDigests {
 public:
  static constexpr size_t kMaxDigests = 10'000;

  /// It lives as long as this.
  StatementDigest& Find(std::string_view schema, std::string_view text, uint64_t sql_mode);
  void ForEach(const std::function<void(const StatementDigest&)>& visit) const;
  /// All of them have had no run yet.
  void Forget();
  /// Returns how often a statement got no digest of its own because the table was full.
  uint64_t lost() const;

 private:
  mutable Mutex mutex_;
  uint64_t lost_ ABSL_GUARDED_BY(mutex_) = 0;
  std::unordered_map<std::string, std::unique_ptr<StatementDigest>> digests_
      ABSL_GUARDED_BY(mutex_);
  StatementDigest rest_{"", "", ""};
};

}  // namespace sixfold::server
