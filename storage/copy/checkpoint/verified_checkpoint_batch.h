// Keeps corrupt shared memory out of the base stores. This wraps the row versions that a checkpoint
// reads from an untrusted source, and compares them with a digest that was computed from the log
// (storage/recent/env/version_digests.h). It depends only on the CheckpointBatch interface.
//
// 1. Opening reads the source once and compares the sum of all versions with the expected digest.
//    It also records the running sum every few hundred keys; these keys are the landmarks.
// 2. The source can change after that, so each range is verified again while it is read. Versions
//    are copied to private memory and summed from one landmark to another. The last Next() fails if
//    the sum differs, and a protection group commits only after that call.
#pragma once

#include <functional>
#include <memory>

#include "storage/copy/checkpoint/checkpoint_batch.h"

namespace sixfold::storage {

/// Receives the cause when the source is found to be corrupt. Called from any thread.
using CorruptionHandler = std::function<void(const Status& cause)>;

/// Wraps `source` in a batch that yields exactly the versions whose digests add up to
/// `expected_digest`. Otherwise it fails with DataLoss and calls `on_corruption`.
StatusOr<std::unique_ptr<CheckpointBatch>> VerifyCheckpointBatch(
    std::unique_ptr<CheckpointBatch> source, uint64_t expected_digest,
    CorruptionHandler on_corruption);

}  // namespace sixfold::storage
