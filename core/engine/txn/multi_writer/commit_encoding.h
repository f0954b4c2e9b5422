// Encodes the changes of a peer's commit, which follow a CommitMessage in its frame.
#pragma once

#include <span>
#include <string>

#include "core/base/bytes.h"
#include "core/base/status.h"
#include "core/engine/txn/state/transaction_core.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// Holds a decoded commit. Its mutations and its trailer entry point into the frame.
struct PeerCommit {
  storage::CommitRequest request;
  size_t changes = 0;  // The number of leading mutations that come from the write set.
};

/// Encodes `request`, of whose mutations the first `changes` come from the write set, together with
/// the summary of its effects in `core`.
std::string EncodeCommit(const storage::CommitRequest& request, size_t changes,
                         const TransactionCore& core);

/// Decodes a commit, and stores the summary of its effects in `core`. Returns InvalidArgument if it
/// is malformed or changes a key that the volume reserves for itself.
StatusOr<PeerCommit> DecodeCommit(ByteReader* in, TransactionCore* core);

/// Returns true if two mutations have the same key, which a log record must not contain.
bool HasDuplicateKeys(std::span<const storage::Mutation> mutations);

}  // namespace sixfold::txn
