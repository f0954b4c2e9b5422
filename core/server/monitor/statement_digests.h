// Statement statistics aggregated by database and digest text, for
// performance_schema.events_statements_summary_by_digest.
//
// A session looks up a statement's StatementDigest once per cached plan. The statistics of a digest
// are sharded by connection id, so that sessions seldom contend for a mutex. Once kMaxDigests
// digests exist, new kinds of statements are counted in one overflow digest that has no text.
//
// StatementDigest and StatementDigests are thread-safe.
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
#include "core/server/monitor/statement_stats.h"

namespace sixfold::server {

/// The statistics of all statements that have the same default database and digest text.
class StatementDigest {
 public:
  /// The size of the latency histogram, which has three buckets per power of two.
  static constexpr size_t kBuckets = 96;

  /// StatementStats extended with the first and last start time and a latency histogram.
  struct Stats : StatementStats {
    int64_t first_us = INT64_MAX, last_us = 0;
    std::array<uint32_t, kBuckets> durations{};

    void Add(const StatementRun& run);
    void Add(const Stats& other);
    /// Returns the latency in microseconds that the fraction `share` of the executions did not
    /// exceed. It is rounded up to the end of its histogram bucket, but never exceeds the maximum
    /// latency.
    uint64_t Quantile(double share) const;
  };

  StatementDigest(std::string schema, std::string text, std::string sample)
      : schema_(std::move(schema)), text_(std::move(text)), sample_(std::move(sample)) {}

  /// Records one execution. `session` selects the shard.
  void Add(ConnectionId session, const StatementRun& run);
  /// Returns the statistics of all shards combined.
  Stats stats() const;
  void Reset();
  const std::string& schema() const { return schema_; }
  /// Returns the digest text, which is empty for the overflow digest.
  const std::string& text() const { return text_; }
  /// Returns the first statement seen with this digest, with its passwords removed.
  const std::string& sample() const { return sample_; }

 private:
  struct alignas(64) Shard {
    mutable Mutex mutex;
    Stats stats ABSL_GUARDED_BY(mutex);
  };

  const std::string schema_, text_, sample_;
  std::array<Shard, 4> shards_;
};

/// The table of all digests of an instance.
class StatementDigests {
 public:
  static constexpr size_t kMaxDigests = 10'000;

  /// Returns the digest of the statement `text`, and creates it if necessary. Returns the overflow
  /// digest if the table is full. The reference is valid for the lifetime of this object.
  StatementDigest& Find(std::string_view schema, std::string_view text, uint64_t sql_mode);
  /// Calls `visit` for each digest, including the overflow digest, without holding the mutex.
  void ForEach(const std::function<void(const StatementDigest&)>& visit) const;
  /// Resets the statistics of all digests. The digests themselves remain.
  void Reset();
  /// Returns how often a statement got no digest of its own because the table was full.
  uint64_t lost() const;

 private:
  mutable Mutex mutex_;
  uint64_t lost_ ABSL_GUARDED_BY(mutex_) = 0;
  std::unordered_map<std::string, std::unique_ptr<StatementDigest>> digests_
      ABSL_GUARDED_BY(mutex_);
  StatementDigest overflow_{"", "", ""};
};

}  // namespace sixfold::server
