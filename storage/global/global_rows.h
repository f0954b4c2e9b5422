// Defines the rows in which a volume stores its part in a global database
// (docs/internals/formats/global.md). Only the replicator writes them.
//
// Invariants:
// 1. A role row counts only in the volume that it names. Clones and restored volumes are therefore
//    primaries of generation 1, like volumes without the row.
// 2. Unless the seeding marker exists, the rows of a secondary equal those that the volume
//    `origin` had at each LSN from `last_commit` to `applied` of its position.
// 3. A promotion leaves the position as it is. On a primary, it is the fork.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/uuid.h"
#include "storage/client/volume.h"
#include "storage/stream/log_point.h"

namespace sixfold::storage::global {

/// The state of a primary's volume that a secondary has reached. Its LSNs are that volume's.
struct Position {
  uint64_t generation = 0;
  Uuid origin;      // The primary's volume. It is nil until the first rows are about to be copied.
  Lsn last_commit;  // No commit above this LSN, up to `applied`, has changed a row.
  Lsn applied;
  /// The point from which the log is read next. It precedes `applied` inside a large transaction.
  LogPoint resume;
  int64_t commit_time_us = 0;  // The time of the last commit, or 0 if it is not known.
  bool seeding = false;        // True while the seeding marker exists.

  /// Returns true if both positions are known to stand for the same rows.
  bool HasRowsOf(const Position& other) const {
    return origin == other.origin && !seeding && !other.seeding && last_commit <= other.applied &&
           other.last_commit <= applied;
  }
  void EncodeTo(std::string* out) const;
  /// Reads a position. The caller checks `in.ok()`.
  static Position Decode(ByteReader& in);
  bool operator==(const Position&) const = default;
};

struct Role {
  Uuid volume;  // The volume in which the row was written, or nil if there is no row.
  bool secondary = false;
  /// The generation of a primary. In a secondary, the lowest generation that it may follow.
  uint64_t generation = 1;
  std::string source;     // The peer that a secondary follows.
  std::string successor;  // The peer to which this volume has handed over, until it follows one.
  Lsn start;              // In a promoted primary, the end of its own log at the promotion.

  bool operator==(const Role&) const = default;
};

/// The value of the seeding marker.
struct Seeding {
  enum class Phase : uint8_t {
    kClearing = 1,    // The volume's earlier rows are being deleted.
    kCopying = 2,     // Chunks of the primary's rows arrive, together with its log.
    kCatchingUp = 3,  // All chunks have arrived, and the log has yet to reach `newest_chunk`.
  };

  Phase phase = Phase::kClearing;
  /// The volume may have dropped tables that the primary still has, up to this LSN of its own log.
  /// It is 0 if that is ruled out, and kMaxLsn if the LSN is not known yet.
  Lsn own_drops;
  std::string next_key;  // The keys below this one have been deleted or copied.
  Lsn newest_chunk;      // The highest LSN of the primary at which a chunk was read.
  uint64_t copied_bytes = 0;
  uint64_t total_bytes = 0;

  bool operator==(const Seeding&) const = default;
};

/// All of the rows together.
struct MemberState {
  Role role;
  Position position;
  std::optional<Seeding> seeding;

  /// Returns the generation to which the volume's rows belong.
  uint64_t generation() const { return role.secondary ? position.generation : role.generation; }
  /// Returns true for an old primary that has handed over and does not follow a new one yet.
  bool demoted() const { return role.secondary && !role.successor.empty(); }
  bool operator==(const MemberState&) const = default;
};

std::string EncodeRoleRow(const Role& role);
std::string EncodePositionRow(const Position& position);
std::string EncodeSeedingRow(const Seeding& seeding);
/// Fails with DataLoss if the row is corrupt.
StatusOr<Position> DecodePositionRow(std::string_view value);

/// Returns the state of the volume `volume` at the view's LSN. Fails with the errors of the view,
/// and with DataLoss if a row cannot be decoded.
StatusOr<MemberState> ReadMemberState(ReadView& view, const Uuid& volume);

}  // namespace sixfold::storage::global
