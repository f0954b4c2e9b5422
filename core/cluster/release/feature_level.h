// A cluster's feature level determines which formats and messages its processes use, so that two
// adjacent releases can run side by side during an upgrade (docs/internals/feature-levels.md).
//
// Invariants
// 1. The level never decreases. It is stored in the file `feature_level` in the data directory of
//    each host, which only sixfoldd writes.
// 2. It rises only when every process of the cluster supports the new level.
// 3. A program runs only in a cluster whose level it supports, and only if it is at most one level
//    ahead of that cluster.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/status.h"
#include "core/cluster/release/release.h"

namespace sixfold {

namespace feature_level {

inline constexpr uint32_t kInitial = 1;
/// An instance has the command `replace` and returns sessions with the flag "same instance". A
/// proxy finishes its relays after SIGUSR1.
inline constexpr uint32_t kSessionPreservation = 2;
/// The writer compresses the parts of large transactions in the log.
inline constexpr uint32_t kCompressedParts = 3;
/// The binary log and the replica's set of executed GTIDs can contain tagged GTIDs.
inline constexpr uint32_t kTaggedGtids = 3;
/// Checkpoints write sorted runs into the protection groups.
inline constexpr uint32_t kSortedRuns = 3;
/// A writer obeys the role that the volume has in a blue/green deployment.
inline constexpr uint32_t kBlueGreen = 3;

/// The range of levels at which this source tree can run.
inline constexpr uint32_t kLowestSupported = kSessionPreservation;
inline constexpr uint32_t kHighestSupported = kCompressedParts;
static_assert(kLowestSupported + 1 == kHighestSupported);

}  // namespace feature_level

/// Returns the level of the cluster in `data_dir`. If none is stored, returns the lowest level that
/// this program supports.
StatusOr<uint32_t> ReadFeatureLevel(const std::string& data_dir);
/// Returns true if a level is stored.
bool HasFeatureLevel(const std::string& data_dir);
/// Stores the level of the cluster durably.
Status WriteFeatureLevel(const std::string& data_dir, uint32_t level);

/// Returns FailedPrecondition if `release` must not run in a cluster of that level (invariant 3).
/// `program` names the program in the message.
Status CheckFeatureLevel(const std::string& program, const Release& release,
                         const std::string& cluster_id, uint32_t level);
/// Checks the running program against the stored level. Programs call it before they use any data.
Status CheckThisRelease(const std::string& cluster_id, const std::string& data_dir);

}  // namespace sixfold
