// WriterRouter is the LockRouter of an instance in a cluster with several writers. On a peer, it
// sends every request to the coordinator. On the coordinator, it lets the local table decide, but
// collects the weak locks of the peers before a strong lock is requested.
//
// An owner that lost its locks while this instance was a peer stays lost after a promotion.
//
// Threads: see lock/lock_router.h.
#pragma once

#include <memory>

#include "core/engine/txn/freshness.h"
#include "core/engine/txn/lock/lock_router.h"
#include "core/engine/txn/multi_writer/lock_service.h"
#include "core/engine/txn/multi_writer/peer_requests.h"

namespace sixfold::txn {

struct OwnerRouting {
  LockClient::Owner client;        // Set if the owner's locks are on the coordinator.
  LockService::Token strong_lock;  // Set if it has requested a strong lock in the local table.
};

class WriterRouter final : public LockRouter {
 public:
  WriterRouter(LockClient& client, const CoordinatorLink& link, PeerRequests& requests,
               LockService& service, Freshness& freshness)
      : client_(client),
        link_(link),
        requests_(requests),
        service_(service),
        freshness_(freshness) {}

  /// Returns the owner's counterpart in the LockClient, or null if it has none.
  static ClientOwner* ClientOf(const LockOwner& owner);
  /// Returns the owner's counterpart in the LockClient, and creates it if necessary.
  static const LockClient::Owner& Bind(LockOwner& owner, ConnectionId connection = {});
  /// Makes the owner's locking reads wait until storage has applied `lsn`.
  void RequireLsn(LockOwner& owner, Lsn lsn);

  std::optional<LockOutcome> Route(LockOwner& owner, ConnectionId connection,
                                   const LockRequest& request,
                                   const LockWaitOptions& wait_options) override;
  void Lower(LockOwner& owner, std::string_view key, std::optional<LockMode> mode) override;
  void Release(LockOwner& owner) override;
  bool HoldsRecord(const LockOwner& owner, std::string_view key, LockMode mode) override;
  bool HasWaiters(const LockOwner& owner) override;

 private:
  static OwnerRouting& RoutingOf(LockOwner& owner);
  bool HasLostLocks(const LockOwner* owner) const;
  /// Waits until the peers have sent their weak locks, and take no more without asking.
  void AnnounceStrongLock(LockOwner& owner);

  LockClient& client_;
  const CoordinatorLink& link_;
  PeerRequests& requests_;
  LockService& service_;
  Freshness& freshness_;
};

}  // namespace sixfold::txn
