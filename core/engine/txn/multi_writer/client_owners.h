// ClientOwners holds what a peer knows about the locks of its transactions: the weak locks that it
// has granted itself, and a cache of the record locks that the coordinator has granted.
//
// An owner is active from its first lock until it is released, commits or loses its connection.
// The coordinator learns of it only when it must. The functions append the necessary messages to
// `out`, which the caller sends.
//
// Threads: the LockClient's mutex guards this class and the members of every ClientOwner.
#pragma once

#include <absl/container/flat_hash_map.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/engine/txn/lock/lock_table.h"
#include "core/engine/txn/multi_writer/lock_listing.h"

namespace sixfold::txn {

/// Represents one LockOwner on a peer.
struct ClientOwner {
  OwnerIdentity identity{};              // It does not change once the owner is active.
  std::shared_ptr<ClientOwner> related;  // The owner of the session's other locks, or null.
  uint64_t number = 0;   // Names the owner in messages. It is 0 unless it is active.
  bool is_open = false;  // True if the coordinator knows the owner.
  /// False while the owner has only shared intention locks. It can continue without those, as a
  /// transaction on a reader instance does.
  bool needs_locks = false;
  bool has_lost_locks = false;
  std::vector<std::pair<std::string, LockMode>> unsent;  // Weak locks.
  absl::flat_hash_map<std::string, LockMode> granted;    // Some of the coordinator's grants.

  /// Returns true if this owner or its session has lost locks that it needs.
  bool IsLost() const { return has_lost_locks || (related != nullptr && related->has_lost_locks); }
  /// Returns true if the owner is known to hold the record lock.
  bool Holds(std::string_view key, LockMode mode) const;
  /// Adds a record lock that the coordinator has granted to the cache.
  void RecordGrant(std::string&& key, LockMode mode);
};

class ClientOwners {
 public:
  /// Makes the owner active, because it is about to take a lock in `mode`.
  void Activate(const std::shared_ptr<ClientOwner>& owner, LockMode mode);
  /// Makes an active owner known to the coordinator.
  void Open(ClientOwner& owner, std::string* out);
  /// Sends the weak locks of an active owner, and opens it first if necessary.
  void Transfer(ClientOwner& owner, std::string* out);
  /// Sends the weak locks of all owners.
  void TransferAll(std::string* out);
  /// Reduces a record lock to `mode` or, if that is nullopt, undoes its last grant.
  void Lower(ClientOwner& owner, std::string_view key, std::optional<LockMode> mode,
             std::string* out);
  /// Forgets the owner's locks. It may become active again.
  void End(ClientOwner& owner);
  /// Ends all owners because their connection has ended. Returns how many needed their locks.
  size_t LoseAll();
  /// Returns the identities of the active owners by their numbers.
  std::map<uint64_t, OwnerIdentity> Identities() const;

 private:
  std::map<uint64_t, std::shared_ptr<ClientOwner>> active_;
  uint64_t last_number_ = 0;
};

}  // namespace sixfold::txn
