// Encodes the record in which a prepared XA branch is stored until it commits or rolls back (see
// docs/internals/formats/prepared.md).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/engine/txn/xa/prepared_transactions.h"

namespace sixfold::txn {

struct TransactionCore;
struct TransactionParts;
class WriteSet;

/// Encodes everything that a new writer needs to recover the branch: its XID, changes, row counts
/// and locks. The caller appends the result of BinlogCapture::Save().
std::string EncodePrepared(const Xid& xid, const WriteSet& changes, const TransactionCore& core,
                           const LockTable& locks);
/// Decodes only the XID. A record is split over several catalog rows, and the first of them is
/// enough for this. Throws ER_UNKNOWN_ERROR (1105) if the record is corrupt.
Xid DecodePreparedXid(std::string_view text);
/// Restores the changes, row counts and locks of a record into a new transaction. Throws
/// ER_UNKNOWN_ERROR (1105) if the record is corrupt.
void RestorePrepared(std::string_view text, const TransactionParts& transaction);

}  // namespace sixfold::txn
