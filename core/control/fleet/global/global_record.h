// GlobalRecord describes one global cluster: its members, and which of them is to be the primary.
// Every region stores a copy, changes it without asking the others, and merges the copies that it
// receives (docs/internals/formats/regions.md). A failover therefore needs no other region.
//
// Invariants
// 1. Merge() is commutative, associative and idempotent, so all regions reach the same record.
// 2. The stage of a member only advances, except that its promotion overrules a removal that was
//    ordered without knowing of that promotion. A cluster that joins again gets a new key.
// 3. The record states an intention. The role that is stored in each volume decides which cluster
//    can write, so an outdated record cannot make a second cluster writable in a switchover.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"

namespace sixfold::control {

inline constexpr size_t kMaxSecondaries = 10;

// The values of both enumerations are stored.
enum class MemberStage {
  kJoining,  // Its rows are being replaced by those of the primary.
  kActive,
  kDetaching,  // It is becoming a standalone cluster.
  kRemoved,
};

enum class PrimaryChange { kInitial, kSwitchover, kFailover };

/// Describes the commits that a member had and the primary of a later generation lacked.
struct DivergentCommits {
  uint64_t generation = 0;  // The generation that the member has rejoined; 0 if it never diverged.
  uint64_t position_lsn = 0;  // Its position then, which tells two divergences apart.
  std::string snapshot;       // The snapshot that contains the commits.
  int64_t commits = -1;       // -1 if the number is not known.
  uint64_t bytes = 0;
  int64_t first_commit_time_us = 0;
  int64_t last_commit_time_us = 0;

  bool operator==(const DivergentCommits&) const = default;
};

struct GlobalMember {
  std::string cluster;
  std::string volume;  // The volume's UUID. Another cluster with the same ID is never touched.
  bool encrypted = false;
  bool founder = false;  // True if it was added to an empty global cluster, with its own rows.
  TextMap annotations;
  MemberStage stage = MemberStage::kJoining;
  /// The generation in which the member was last promoted or told to leave. The later one counts.
  /// Only the member's own region records a promotion, because only it knows that it has not left.
  uint64_t stage_generation = 0;

  uint64_t version = 0;  // The member's own region advances it when it changes the next two.
  std::string region;
  DivergentCommits divergent;

  bool live() const { return stage != MemberStage::kRemoved; }
  bool operator==(const GlobalMember&) const = default;
};

struct PrimaryAssignment {
  uint64_t term = 0;  // It advances when an empty global cluster gets its first member.
  /// The generation in which the member is the primary. An initial primary keeps the generation of
  /// its volume, so the value is 0 until it is confirmed.
  uint64_t generation = 0;
  PrimaryChange change = PrimaryChange::kInitial;
  std::string member;      // A key of `members`.
  bool confirmed = false;  // True once the member's volume has the role.
  std::string previous;    // The member that was the primary before.
  std::string founder;     // The first primary of the term, whose rows all members share.
  int64_t changed_us = 0;
  /// After a failover, the last commit that the member had received, and the last time at which it
  /// had heard from the previous primary.
  uint64_t fork_lsn = 0;
  int64_t fork_time_us = 0;
  int64_t last_contact_us = 0;

  bool operator==(const PrimaryAssignment&) const = default;
};

struct GlobalSettings {
  uint64_t version = 0;  // The change with the highest version wins.
  std::string id;
  bool deletion_protection = false;
  TextMap tags;
  TextMap annotations;  // Values that an API stores and returns. They have no effect.

  bool operator==(const GlobalSettings&) const = default;
};

struct GlobalRecord {
  std::string uuid;
  int64_t created_us = 0;
  int64_t deleted_us = 0;
  GlobalSettings settings;
  PrimaryAssignment primary;
  std::map<std::string, GlobalMember> members;  // By key, which is its name for the replicators.

  /// Returns the member with this key, or null if there is none or it has been removed.
  const GlobalMember* FindMember(const std::string& key) const;
  size_t CountMembers() const;
  /// Returns false after a deletion, unless another region has added a member at the same time.
  bool exists() const { return deleted_us == 0 || CountMembers() != 0; }
  /// Adds everything that another copy of the record knows.
  void Merge(const GlobalRecord& other);

  bool operator==(const GlobalRecord&) const = default;
};

/// Returns the generation for a promotion of `member` that follows generation `after`. Different
/// members get different numbers, except for a collision of their hashes, so partitioned regions do
/// not start the same generation. A failover outranks a concurrent switchover.
uint64_t NextGeneration(uint64_t after, const std::string& member, PrimaryChange change);

/// Returns "<region>/<cluster>".
std::string DisplayName(const GlobalMember& member);

std::string EncodeGlobalRecord(const GlobalRecord& record);
/// Parses the result of EncodeGlobalRecord(). Returns DataLoss if it is malformed.
StatusOr<GlobalRecord> ParseGlobalRecord(std::string_view text);

}  // namespace sixfold::control
