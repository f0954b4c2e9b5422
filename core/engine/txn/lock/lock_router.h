// LockRouter is the interface through which a LockTable lets another instance decide its requests.
// Only a cluster with several writers has one (see core/engine/txn/multi_writer/README.md).
//
// A router keeps its state of an owner in LockOwner::routing(). Except for Route(), the LockTable
// calls the router only for owners that have such state.
//
// Threads: the functions are called on the owner's thread, without the LockTable's mutex.
#pragma once

#include <optional>
#include <string_view>

#include "core/engine/txn/lock/lock_table.h"

namespace sixfold::txn {

class LockRouter {
 public:
  /// Returns the outcome of a request, or nullopt if the local table must decide it. May wait.
  /// `connection` is the one that monitoring shows for the owner.
  virtual std::optional<LockOutcome> Route(LockOwner& owner, ConnectionId connection,
                                           const LockRequest& request,
                                           const LockWaitOptions& wait_options) = 0;
  /// Reduces a record lock to `mode` or, if that is nullopt, undoes its last grant.
  virtual void Lower(LockOwner& owner, std::string_view key, std::optional<LockMode> mode) = 0;
  /// Releases the owner's locks on the other instance, and clears LockOwner::routing().
  virtual void Release(LockOwner& owner) = 0;
  /// Returns true if the owner is known to hold a record lock on the other instance.
  virtual bool HoldsRecord(const LockOwner& owner, std::string_view key, LockMode mode) = 0;
  /// Returns true if a request on the other instance waits for a metadata lock of the owner.
  virtual bool HasWaiters(const LockOwner& owner) = 0;

 protected:
  ~LockRouter() = default;
};

}  // namespace sixfold::txn
