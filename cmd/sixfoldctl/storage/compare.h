// `sixfoldctl copy verify`: checks that all six copies of the volume have the same contents at one
// log sequence number (LSN). A volume with additional storage nodes is compared range by range.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

/// The hash of one copy's base store, which holds the rows as of the last checkpoint. `base_lsn` is
/// the LSN of that checkpoint.
struct CopyDigest {
  std::string az;
  std::string node;
  uint64_t id = 0;
  uint64_t base_lsn = 0;
  std::string hash;  // Empty if `error` is set.
  std::string error;
  std::string begin;  // The bounds of the hashed keys, in hexadecimal; empty if there is none.
  std::string end;
};

enum class Comparison {
  kEqual,         // All copies are at one LSN and have the same hash.
  kDifferent,     // All copies are at one LSN, but their hashes differ.
  kInconclusive,  // Copies are missing or at different LSNs. A retry may succeed.
};
/// Compares the digests. The result is inconclusive unless they are from `expected_copies` copies,
/// are all at the same LSN, and cover all keys in each AZ.
Comparison CompareDigests(const std::vector<CopyDigest>& digests, size_t expected_copies);

/// Requests a checkpoint and the copies' hashes from every storage daemon, and repeats this until
/// the result is conclusive or `timeout_s` seconds have passed. `digests` receives the last hashes.
Comparison CompareCopies(const ClusterConfig& cluster, double timeout_s,
                         std::vector<CopyDigest>* digests);

}  // namespace sixfold::control
