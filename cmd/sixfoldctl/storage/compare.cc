#include "cmd/sixfoldctl/storage/compare.h"

#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cmd/sixfoldctl/storage/storage_call.h"
#include "core/base/clock.h"
#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kHashTimeoutMs = 60'000;
constexpr uint64_t kStorageRequestTimeoutMs = 5'000;
constexpr unsigned kRetryDelayUs = 200'000;

/// Appends the digests of the AZ, and returns its number of full copies.
size_t CollectDigests(const ClusterConfig& cluster, const AzConfig& az,
                      std::vector<CopyDigest>* digests) {
  const auto reply = StorageCall(cluster, az, R"({"cmd":"hash"})", kHashTimeoutMs);
  const auto json = TryParseJsonText(reply.ok() ? *reply : "");
  if (!json.is_object() || !json.contains("copies")) {
    digests->push_back(
        {az.name, 0, 0, "", reply.ok() ? *reply : std::string(MessageOf(reply.status()))});
    return 2;
  }
  for (const auto& entry : json["copies"])
    digests->push_back({az.name, entry.value("id", uint64_t{0}),
                        entry.value("base_lsn", uint64_t{0}), entry.value("hash", ""),
                        entry.value("error", "")});
  return json.value("has_log_only", false) ? 1 : 2;
}

/// Returns the highest LSN that an AZ has applied, ignoring unreachable AZs.
uint64_t HighestAppliedLsn(const ClusterConfig& cluster) {
  uint64_t highest = 0;
  for (const AzConfig& az : cluster.azs) {
    const auto reply = StorageCall(cluster, az, R"({"cmd":"status"})", kStorageRequestTimeoutMs);
    const auto json = TryParseJsonText(reply.value_or(""));
    if (json.is_object()) highest = std::max(highest, json.value("applied_lsn", uint64_t{0}));
  }
  return highest;
}

}  // namespace

Comparison CompareDigests(const std::vector<CopyDigest>& digests, size_t expected_copies) {
  if (digests.size() != expected_copies) return Comparison::kInconclusive;
  for (const CopyDigest& digest : digests)
    if (digest.hash.empty() || digest.base_lsn != digests[0].base_lsn)
      return Comparison::kInconclusive;
  for (const CopyDigest& digest : digests)
    if (digest.hash != digests[0].hash) return Comparison::kDifferent;
  return Comparison::kEqual;
}

Comparison CompareCopies(const ClusterConfig& cluster, double timeout_s,
                         std::vector<CopyDigest>* digests) {
  const SystemClock clock;
  const uint64_t deadline_ms = clock.MonotonicMillis() + static_cast<uint64_t>(timeout_s * 1000);
  const uint64_t wanted_lsn = HighestAppliedLsn(cluster);
  while (true) {
    for (const AzConfig& az : cluster.azs)
      (void)StorageCall(cluster, az, R"({"cmd":"checkpoint"})", kStorageRequestTimeoutMs);
    ::usleep(kRetryDelayUs);
    digests->clear();
    size_t full_copies = 0;
    for (const AzConfig& az : cluster.azs) full_copies += CollectDigests(cluster, az, digests);
    Comparison comparison = CompareDigests(*digests, full_copies);
    // Copies that are equal at an earlier checkpoint say nothing about the rows written since.
    if (comparison == Comparison::kEqual && digests->front().base_lsn < wanted_lsn)
      comparison = Comparison::kInconclusive;
    if (comparison != Comparison::kInconclusive || clock.MonotonicMillis() >= deadline_ms)
      return comparison;
  }
}

}  // namespace sixfold::control
