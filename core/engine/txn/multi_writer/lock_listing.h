// Carries the contents of the coordinator's lock table to a peer, for monitoring.
//
// The coordinator names the peer's own lock owners by their numbers, and the peer restores their
// transaction and connection IDs. The locks of other instances have connection 0.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/status.h"
#include "core/engine/txn/lock/lock_table.h"

namespace sixfold::txn {

/// Identifies a lock owner as its own instance shows it.
struct OwnerIdentity {
  TxnId id;
  ConnectionId connection;
};

/// Encodes `locks`. `numbers` has the number of each owner that belongs to the receiving peer.
std::string EncodeLockListing(const std::vector<LockInfo>& locks,
                              const std::map<TxnId, uint64_t>& numbers);

/// Decodes a listing. `owners` has the peer's active owners by their numbers. Returns
/// InvalidArgument if the bytes are malformed.
StatusOr<std::vector<LockInfo>> DecodeLockListing(std::string_view bytes,
                                                  const std::map<uint64_t, OwnerIdentity>& owners);

}  // namespace sixfold::txn
