// Describes the keys that a base store holds if the volume is spread over several storage nodes
// (docs/internals/formats/placement.md).
//
// Invariants:
// 1. Checkpoints write every change to a held key, so the base store is complete for these keys.
// 2. A range that was copied from another node has only those older row versions that the
//    backtrack window needs. No snapshot can read it below the LSN at which it was copied.
// 3. Rows outside the held ranges are leftovers. They are never returned, and they are removed.
#pragma once

#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/status.h"
#include "storage/copy/group/key_set.h"

namespace sixfold::storage {

/// Returns the error with which a storage node refuses keys that it does not hold at `lsn`.
Status NotHeld(const KeySpan& keys, Lsn lsn);
/// Returns true if `status` is a result of NotHeld(). Another node has the keys.
bool IsNotHeld(const Status& status);

class HeldRanges {
 public:
  /// Holds all keys at all LSNs.
  HeldRanges() = default;
  /// Holds `keys` at all LSNs.
  explicit HeldRanges(KeySet keys) : keys_(std::move(keys)), whole_(keys_ == KeySet::All()) {}

  /// Returns the keys that are held at the applied LSN of the base store, and from there on.
  const KeySet& keys() const { return keys_; }
  /// Returns true if all keys are held at all LSNs.
  bool whole() const { return whole_; }
  /// Returns the keys that can be read at `lsn`.
  KeySet At(Lsn lsn) const;
  bool Contains(std::string_view key, Lsn lsn) const;
  bool Covers(const KeySpan& span, Lsn lsn) const;

  /// Returns the ranges after `span` has been copied at `lsn`.
  HeldRanges With(const KeySpan& span, Lsn lsn) const;
  HeldRanges Without(const KeySet& keys) const;
  /// Forgets at which LSN a range was copied, if that is at most `floor`. No read below `floor` may
  /// be possible any more.
  HeldRanges SettledAt(Lsn floor) const;

  void EncodeTo(std::string* out) const;
  /// Reads the result of EncodeTo(). Makes `reader` fail if the bytes are malformed.
  static HeldRanges DecodeFrom(ByteReader& reader);
  bool operator==(const HeldRanges&) const = default;

 private:
  /// Keys that can be read only from `lsn` on.
  struct Arrival {
    Lsn lsn;
    KeySet keys;
    bool operator==(const Arrival&) const = default;
  };
  HeldRanges(KeySet keys, std::vector<Arrival> arrivals);

  KeySet keys_ = KeySet::All();
  std::vector<Arrival> arrivals_;
  bool whole_ = true;
};

}  // namespace sixfold::storage
