// Which copies make up the volume, and which sets of them are quorums.
//
// A change replaces one member at a time and takes two records: one that names the old and the new
// set (durable only at a write quorum of both), then one that settles on the new. While a change is
// under way every quorum is one of both sets. The version grows with each record.
//
// Records are ordered by epoch first and by version second. An annulled record stays in the
// superblocks that stored it, and its version may be as high as that of a later writer's record, or
// higher.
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

/// Returns how many copies of one set form a write quorum: four, or three if it has only three.
size_t WriteQuorumOf(const std::vector<CopyId>& places);

struct Membership {
  uint64_t version = 0;
  Epoch epoch;  // of the writer that logged it; 0: founding
  std::vector<CopyId>
      members;               // by place: two of the first AZ, two of the second, two of the third
  std::vector<CopyId> next;  // not empty while a change is under way

  static Membership Founding(std::vector<CopyId> members);
  /// The record that starts replacing one member. FailedPrecondition while a change is under way.
  StatusOr<Membership> Replacing(CopyId lost, CopyId fresh) const;
  /// Returns the record that starts giving `place` (0 to 5), vacant or not, to `fresh`. Fails with
  /// FailedPrecondition while a change is under way.
  StatusOr<Membership> Admitting(size_t place, CopyId fresh) const;
  /// Returns this record with the places of `lost` vacant. The result keeps the epoch and version,
  /// so it is newer than this record and older than every record that a writer logs after it.
  Membership Without(const std::set<CopyId>& lost) const;
  /// The record with which a writer goes on with a change that it only heard of: few copies may
  /// know of it.
  Membership LoggedAgain() const;
  /// The record that ends a change.
  StatusOr<Membership> Settled() const;

  bool NewerThan(const Membership& other) const;
  bool Contains(CopyId copy) const;
  /// Returns the number of vacant places, summed over both sets while a change is under way.
  size_t vacancies() const;
  bool IsVacant(size_t place) const { return place < members.size() && members[place] == kVacant; }
  bool IsWriteQuorum(const std::set<CopyId>& copies) const;
  bool IsReadQuorum(const std::set<CopyId>& copies) const;

  std::string Encode() const;
  static StatusOr<Membership> Decode(std::string_view bytes);
  bool operator==(const Membership&) const = default;
};

}  // namespace sixfold::storage
