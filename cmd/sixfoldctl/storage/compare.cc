#include "cmd/sixfoldctl/storage/compare.h"

#include <unistd.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cmd/sixfoldctl/storage/storage_call.h"
#include "core/base/clock.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/cluster/messages/storage_status.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kHashTimeoutMs = 60'000;
constexpr uint64_t kStorageRequestTimeoutMs = 5'000;
constexpr unsigned kRetryDelayUs = 200'000;

/// Appends the digests of the node, and returns its number of full copies.
size_t CollectDigests(const ClusterConfig& cluster, const StorageNodeConfig& node,
                      std::vector<CopyDigest>* digests) {
  const auto reply =
      StorageCall(cluster, node.name, EncodeCommand(messages::HashCommand{}), kHashTimeoutMs);
  const auto result = ParseReply<messages::HashResult>(reply, "the reply");
  if (!result.ok()) {
    digests->push_back({.az = node.az,
                        .node = node.name,
                        .error = reply.ok() ? *reply : std::string(MessageOf(reply.status()))});
    return 2;
  }
  for (const messages::HashedCopy& copy : result->copies)
    digests->push_back({node.az, node.name, copy.id, copy.base_lsn, copy.hash.value_or(""),
                        copy.error.value_or(""), copy.begin.value_or(""), copy.end.value_or("")});
  return result->has_log_only ? 1 : 2;
}

/// Returns true if all AZs have hashed the same ranges, and those cover all keys.
bool CoverAllKeys(const std::vector<CopyDigest>& digests) {
  std::map<std::string, std::set<std::pair<std::string, std::string>>> ranges_by_az;
  for (const CopyDigest& digest : digests)
    ranges_by_az[digest.az].emplace(digest.begin, digest.end);
  return std::ranges::all_of(ranges_by_az, [&](const auto& az) {
    std::string covered_until;
    for (const auto& [begin, end] : az.second)
      if (std::exchange(covered_until, end) != begin) return false;
    return covered_until.empty() && az.second == ranges_by_az.begin()->second;
  });
}

/// Returns the highest LSN that an AZ has applied, ignoring unreachable AZs.
uint64_t HighestAppliedLsn(const ClusterConfig& cluster) {
  uint64_t highest = 0;
  for (const AzConfig& az : cluster.azs) {
    const auto reply = StorageCall(cluster, az.name, EncodeCommand(messages::StatusCommand{}),
                                   kStorageRequestTimeoutMs);
    const auto status = ParseReply<messages::StorageStatus>(reply, "the reply");
    if (status.ok()) highest = std::max(highest, status->applied_lsn);
  }
  return highest;
}

}  // namespace

Comparison CompareDigests(const std::vector<CopyDigest>& digests, size_t expected_copies) {
  std::set<std::pair<std::string, uint64_t>> copies;
  for (const CopyDigest& digest : digests) {
    if (digest.hash.empty() || digest.base_lsn != digests[0].base_lsn)
      return Comparison::kInconclusive;
    copies.emplace(digest.node, digest.id);
  }
  if (copies.size() != expected_copies || !CoverAllKeys(digests)) return Comparison::kInconclusive;
  std::map<std::string, std::string> hashes;  // By the first keys of their ranges.
  for (const CopyDigest& digest : digests)
    if (hashes.emplace(digest.begin, digest.hash).first->second != digest.hash)
      return Comparison::kDifferent;
  return Comparison::kEqual;
}

Comparison CompareCopies(const ClusterConfig& cluster, double timeout_s,
                         std::vector<CopyDigest>* digests) {
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + static_cast<uint64_t>(timeout_s * 1000);
  const uint64_t wanted_lsn = HighestAppliedLsn(cluster);
  while (true) {
    for (const StorageNodeConfig& node : cluster.StorageNodes())
      (void)StorageCall(cluster, node.name, EncodeCommand(messages::CheckpointCommand{}),
                        kStorageRequestTimeoutMs);
    ::usleep(kRetryDelayUs);
    digests->clear();
    size_t full_copies = 0;
    for (const StorageNodeConfig& node : cluster.StorageNodes())
      full_copies += CollectDigests(cluster, node, digests);
    std::ranges::stable_sort(*digests, {}, &CopyDigest::begin);
    Comparison comparison = CompareDigests(*digests, full_copies);
    // Copies that are equal at an earlier checkpoint say nothing about the rows written since.
    if (comparison == Comparison::kEqual && digests->front().base_lsn < wanted_lsn)
      comparison = Comparison::kInconclusive;
    if (comparison != Comparison::kInconclusive || clock.MonotonicMillis() >= deadline_ms)
      return comparison;
  }
}

}  // namespace sixfold::control
