// The rows a prepared XA branch is kept in until it is decided (docs/formats/prepared.md).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/txn/xa/prepared_transactions.h"

namespace sixfold::txn {

struct TransactionCore;
struct TransactionParts;
class WriteSet;

/// All that a new writer needs of the branch.
std::string EncodePrepared(const Xid& xid, const WriteSet& changes, const TransactionCore& core,
                           const LockTable& locks);
/// The name alone; the first piece is enough. Throws 1105 for what does not decode.
Xid DecodePreparedXid(std::string_view text);
/// Puts changes, row counts and locks into a transaction just begun.
void RestorePrepared(std::string_view text, const TransactionParts& transaction);

}  // namespace sixfold::txn
