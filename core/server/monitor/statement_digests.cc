#include "core/server/monitor/statement_digests.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "core/base/text.h"
#include "core/engine/sql/digest_text.h"
#include "core/server/logs/logged_text.h"

namespace sixfold::server {
namespace {

constexpr double kBucketsPerDoubling = 3;
constexpr size_t kMaxSampleBytes = 1024;

size_t BucketOf(uint64_t us) {
  const double place =
      std::log2(static_cast<double>(std::max<uint64_t>(us, 1))) * kBucketsPerDoubling;
  return std::min(static_cast<size_t>(place), StatementDigest::kBuckets - 1);
}

}  // namespace

void StatementDigest::Stats::Add(const StatementRun& run) {
  StatementStats::Add(run);
  first_us = std::min(first_us, run.began_us);
  last_us = std::max(last_us, run.began_us);
  ++durations[BucketOf(run.elapsed_us)];
}

void StatementDigest::Stats::Add(const Stats& other) {
  StatementStats::Add(other);
  first_us = std::min(first_us, other.first_us);
  last_us = std::max(last_us, other.last_us);
  for (size_t i = 0; i < kBuckets; ++i) durations[i] += other.durations[i];
}

uint64_t StatementDigest::Stats::Quantile(double share) const {
  uint64_t left = static_cast<uint64_t>(std::ceil(share * static_cast<double>(runs)));
  for (size_t i = 0; i < kBuckets; ++i) {
    if (durations[i] >= left) {
      const double end = std::exp2(static_cast<double>(i + 1) / kBucketsPerDoubling);
      return std::min(static_cast<uint64_t>(std::ceil(end)), elapsed_us_max);
    }
    left -= durations[i];
  }
  return elapsed_us_max;
}

void StatementDigest::Add(ConnectionId session, const StatementRun& run) {
  Shard& shard = shards_[session.value() % shards_.size()];
  MutexLock lock(shard.mutex);
  shard.stats.Add(run);
}

StatementDigest::Stats StatementDigest::stats() const {
  Stats all;
  for (const Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    all.Add(shard.stats);
  }
  return all;
}

void StatementDigest::Reset() {
  for (Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    shard.stats = {};
  }
}

StatementDigest& StatementDigests::Find(std::string_view schema, std::string_view text,
                                        uint64_t sql_mode) {
  std::string digest_text = sql::SummaryDigestText(text, sql_mode);
  std::string key = fmt::format("{}\n{}", schema, digest_text);
  {
    MutexLock lock(mutex_);
    const auto found = digests_.find(key);
    if (found != digests_.end()) return *found->second;
    if (digests_.size() >= kMaxDigests) {
      ++lost_;
      return overflow_;
    }
  }
  // LoggedText() scans the whole statement, so it runs without the mutex. If two sessions race, the
  // first to insert provides the sample.
  const std::string sample = LoggedText(text, {}, sql_mode);
  auto digest =
      std::make_unique<StatementDigest>(std::string(schema), std::move(digest_text),
                                        std::string(TruncateUtf8(sample, kMaxSampleBytes)));
  MutexLock lock(mutex_);
  return *digests_.try_emplace(std::move(key), std::move(digest)).first->second;
}

uint64_t StatementDigests::lost() const {
  MutexLock lock(mutex_);
  return lost_;
}

void StatementDigests::ForEach(const std::function<void(const StatementDigest&)>& visit) const {
  std::vector<const StatementDigest*> all;
  {
    MutexLock lock(mutex_);
    for (const auto& entry : digests_) all.push_back(entry.second.get());
  }
  all.push_back(&overflow_);
  for (const StatementDigest* digest : all) visit(*digest);
}

void StatementDigests::Reset() {
  MutexLock lock(mutex_);
  for (const auto& entry : digests_) entry.second->Reset();
  overflow_.Reset();
}

}  // namespace sixfold::server
