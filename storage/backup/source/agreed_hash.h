// Interprets the hashes that a storage daemon reports for a key range.
#pragma once

#include "storage/quorum/messages.h"

namespace sixfold::storage::backup {

/// Returns a copy that could read the whole range. Fails with Unavailable if there is none, or if
/// the daemon's copies disagree. Another daemon should then be asked, while the scrub repairs this
/// one.
inline StatusOr<ComparedCopy> AgreedHash(const CompareReply& reply) {
  const ComparedCopy* agreed = nullptr;
  for (const ComparedCopy& copy : reply.copies) {
    if (!copy.readable) continue;
    if (agreed != nullptr && agreed->hash != copy.hash)
      return Unavailable("copies {} and {} hold different rows", agreed->copy, copy.copy);
    agreed = &copy;
  }
  if (agreed == nullptr) return Unavailable("no copy in the AZ can read all its rows");
  return *agreed;
}

}  // namespace sixfold::storage::backup
