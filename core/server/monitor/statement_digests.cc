#include "core/server/monitor/statement_digests.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "core/base/text.h"
#include "core/server/logs/logged_text.h"
#include "core/sql/digest_text.h"

namespace sixfold::server {
namespace {

constexpr double kBucketsADoubling = 3;
constexpr size_t kMaxSampleBytes = 1024;
constexpr size_t kMaxTokens = 2'000;
constexpr size_t kMaxDigestBytes = 4096;

size_t BucketOf(uint64_t us) {
  const double place =
      std::log2(static_cast<double>(std::max<uint64_t>(us, 1))) * kBucketsADoubling;
  return std::min(static_cast<size_t>(place), StatementDigest::kBuckets - 1);
}

}  // namespace

void StatementDigest::Sums::Add(const StatementRun& run) {
  StatementSums::Add(run);
  first_us = std::min(first_us, run.began_us);
  last_us = std::max(last_us, run.began_us);
  ++durations[BucketOf(run.elapsed_us)];
}

void StatementDigest::Sums::Add(const Sums& other) {
  StatementSums::Add(other);
  first_us = std::min(first_us, other.first_us);
  last_us = std::max(last_us, other.last_us);
  for (size_t i = 0; i < kBuckets; ++i) durations[i] += other.durations[i];
}

uint64_t StatementDigest::Sums::Quantile(double share) const {
  uint64_t left = static_cast<uint64_t>(std::ceil(share * static_cast<double>(runs)));
  for (size_t i = 0; i < kBuckets; ++i) {
    if (durations[i] >= left) {
      const double end = std::exp2(static_cast<double>(i + 1) / kBucketsADoubling);
      return std::min(static_cast<uint64_t>(std::ceil(end)), elapsed_us_max);
    }
    left -= durations[i];
  }
  return elapsed_us_max;
}

void StatementDigest::Add(ConnectionId session, const StatementRun& run) {
  Part& part = parts_[session.value() % parts_.size()];
  MutexLock lock(part.mutex);
  part.sums.Add(run);
}

StatementDigest::Sums StatementDigest::sums() const {
  Sums all;
  for (const Part& part : parts_) {
    MutexLock lock(part.mutex);
    all.Add(part.sums);
  }
  return all;
}

void StatementDigest::Forget() {
  for (Part& part : parts_) {
    MutexLock lock(part.mutex);
    part.sums = {};
  }
}

StatementDigest& StatementDigests::Find(std::string_view schema, std::string_view text,
                                        uint64_t sql_mode) {
  std::string digest_text(
      BeginningOf(sql::DigestText(text, sql_mode, kMaxTokens), kMaxDigestBytes));
  std::string key = fmt::format("{}\n{}", schema, digest_text);
  {
    MutexLock lock(mutex_);
    const auto found = digests_.find(key);
    if (found != digests_.end()) return *found->second;
    if (digests_.size() >= kMaxDigests) {
      ++lost_;
      return rest_;
    }
  }
  // LoggedText() scans the whole statement, so it runs without the mutex. If two sessions race, the
  // first to insert provides the sample.
  const std::string sample = LoggedText(text, {}, sql_mode);
  auto digest =
      std::make_unique<StatementDigest>(std::string(schema), std::move(digest_text),
                                        std::string(BeginningOf(sample, kMaxSampleBytes)));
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
  all.push_back(&rest_);
  for (const StatementDigest* digest : all) visit(*digest);
}

void StatementDigests::Forget() {
  MutexLock lock(mutex_);
  for (const auto& entry : digests_) entry.second->Forget();
  rest_.Forget();
}

}  // namespace sixfold::server
