// Keeps corrupt shared memory out of the base stores. It wraps the row versions that a checkpoint
// reads from an untrusted source, and compares them with a digest that was computed from the log
// (storage/recent/version_digests.h). It depends on nothing but the Stretch interface.
//
//  1. Open() reads the source once and compares the sum of all versions with the expected digest.
//  On
//     the way it notes the running sum at every few hundredth key.
//  2. The source can change after that. So each range is verified again while it is read: versions
//     are copied to private memory and summed from one noted key to another. The last Next() fails
//     if the sum differs, and a protection group commits only after that call.
#pragma once

#include <functional>
#include <memory>

#include "storage/copy/checkpoint/stretch.h"

namespace sixfold::storage {

/// Receives the cause when the source is found to be corrupt. Called from any thread.
using CorruptionHandler = std::function<void(const Status& cause)>;

/// Returns `source` as a stretch that yields exactly the versions whose digests add up to
/// `expected_digest`, or else fails with DataLoss and calls `on_corruption`.
StatusOr<std::unique_ptr<Stretch>> VerifyStretch(std::unique_ptr<Stretch> source,
                                                 uint64_t expected_digest,
                                                 CorruptionHandler on_corruption);

}  // namespace sixfold::storage
