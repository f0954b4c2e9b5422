// Records where a restored or cloned volume comes from.
//
// Such a volume has its own ID, but continues above its parent's LSN and epoch. Rows carry LSNs and
// blob IDs contain the epoch, so starting again from the beginning would overwrite inherited data.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/base/uuid.h"

namespace sixfold::storage {

struct Lineage {
  Uuid parent;       // Nil for a volume that was created empty.
  Lsn fork_lsn;      // The new volume inherits the parent's commits up to this LSN.
  Epoch fork_epoch;  // At least the epoch in which the parent wrote `fork_lsn`.
  /// The commit time of `fork_lsn`, or 0 if it is not known. The new volume's commit times are
  /// later.
  int64_t fork_time_us = 0;

  /// Appends the 40 bytes of the encoded lineage to `*out`.
  void EncodeTo(std::string* out) const;
  /// Reads a lineage. The caller must check `in.ok()`.
  static Lineage Decode(ByteReader& in);
  bool operator==(const Lineage&) const = default;
};

}  // namespace sixfold::storage
