// Defines which copies make up the volume, and which sets of them are quorums.
//
// The volume has six places, numbered 0 to 5, each of which holds one copy. A change replaces one
// member at a time and takes two records. The first names the old and the new set, and is durable
// only once a write quorum of each set has it. The second names only the new set. Between the two,
// every quorum must be a quorum of both sets. Each record increments the version.
//
// Records are ordered by epoch first and by version second. The version alone is not enough: a
// record that recovery has discarded stays in the superblocks that stored it, and its version may
// equal or exceed that of a later writer's record.
//
// A place is vacant after its copy has been declared lost (loss_declaration.h). A set with three
// vacant places has a write quorum of three: all of its members.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"

namespace sixfold::storage {

inline constexpr size_t kCopies = 6;
inline constexpr size_t kWriteQuorum = 4;  // Vw
inline constexpr size_t kReadQuorum = 3;   // Vr
static_assert(kWriteQuorum + kReadQuorum > kCopies);
static_assert(2 * kWriteQuorum > kCopies);

/// Marks a place whose copy was declared lost. No copy has this id.
inline constexpr CopyId kVacant;

/// Returns how many copies of one set form a write quorum: four, or three if only three places are
/// occupied.
size_t WriteQuorumOf(const std::vector<CopyId>& places);

/// One membership record.
struct Membership {
  uint64_t version = 0;
  Epoch epoch;  // The epoch of the writer that logged it; 0 for the initial membership.
  std::vector<CopyId>
      members;  // The copies by place: two in the first AZ, two in the second and two in the third.
  std::vector<CopyId> next;  // The new set during a change; otherwise empty.

  /// Returns the membership of a new volume. `members` must have six copies.
  static Membership Initial(std::vector<CopyId> members);
  /// Returns the initial membership with the copies 1 to 6, which every new volume has.
  static Membership Founding();
  /// Returns the record that starts replacing `lost` with `fresh`. Fails with NotFound if `lost` is
  /// not a member, and otherwise like Admitting().
  StatusOr<Membership> Replacing(CopyId lost, CopyId fresh) const;
  /// Returns the record that starts giving `place` (0 to 5), vacant or not, to `fresh`. Fails with
  /// FailedPrecondition if a change is in progress or `fresh` is already a member.
  StatusOr<Membership> Admitting(size_t place, CopyId fresh) const;
  /// Returns this record with the places of `lost` vacant. The result keeps the epoch and version,
  /// so it is newer than this record and older than every record that a writer logs after it.
  Membership Without(const std::set<CopyId>& lost) const;
  /// Returns this record with its version incremented. A writer logs it to spread a membership that
  /// only a few copies may know.
  Membership WithNextVersion() const;
  /// Returns the record that completes the current change. Fails with FailedPrecondition if no
  /// change is in progress.
  StatusOr<Membership> Settled() const;

  /// Returns true if this record supersedes `other`.
  bool NewerThan(const Membership& other) const;
  /// Returns true if `copy` is in the old or the new set.
  bool Contains(CopyId copy) const;
  /// Returns the number of vacant places, summed over both sets during a change.
  size_t vacancies() const;
  bool IsVacant(size_t place) const { return place < members.size() && members[place] == kVacant; }
  /// Returns true if `copies` include a write quorum, of both sets during a change.
  bool IsWriteQuorum(const std::set<CopyId>& copies) const;
  /// Returns true if `copies` include a read quorum, of both sets during a change.
  bool IsReadQuorum(const std::set<CopyId>& copies) const;

  std::string Encode() const;
  /// Decodes a record. Fails with DataLoss if it is corrupt, and with FailedPrecondition if it has
  /// a newer format than this program supports.
  static StatusOr<Membership> Decode(std::string_view bytes);
  bool operator==(const Membership&) const = default;
};

}  // namespace sixfold::storage
