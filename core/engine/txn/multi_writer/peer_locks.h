// PeerLocks holds the lock owners of one peer's connection in the coordinator's LockTable, and
// handles the messages that concern them. It never waits.
//
//   request:  received --strong lock--> announcing --> waiting in the table --> answered
//
// Invariants:
//  1. An owner exists from its OpenOwnerMessage until it is released, commits or its connection
//     ends. Any other owner gets ReplyCode::kLocksLost, which fences a peer that was paused.
//  2. The locks of an owner that commits, and its session's table locks, are held until the commit
//     is decided, even if the connection has ended.
//
// The functions return InvalidArgument if the peer violates the protocol.
//
// Threads: the thread of the PeerSession.
#pragma once

#include <map>
#include <memory>

#include "core/engine/txn/multi_writer/lock_service.h"

namespace sixfold::txn {

class PeerLocks {
 public:
  /// Each owner keeps a copy of `connection`, the token from LockService::Register().
  PeerLocks(LockService& service, std::shared_ptr<PeerChannel> channel,
            LockService::Token connection);
  /// Withdraws the waiting requests, and releases the locks of all owners that are not committing.
  ~PeerLocks();

  Status Handle(const OpenOwnerMessage& message);
  Status Handle(const TransferMessage& message);
  Status Handle(const AcquireMessage& message);
  Status Handle(const CancelMessage& message);
  Status Handle(const LowerMessage& message);
  Status Handle(const ReleaseMessage& message);
  /// Decodes the commit in `changes`, adds `marker` to it and submits it.
  Status Commit(const CommitMessage& message, ByteReader* changes, const storage::Mutation& marker);
  /// Continues the requests that PeerChannel::Resume() has named.
  void ResumeRequests();
  /// Returns true if the owner exists and a request waits for one of its locks.
  bool HasWaiters(uint64_t owner) const;
  /// Returns the locks of all instances, encoded for this peer (see lock_listing.h).
  std::string ListAll() const;

 private:
  struct Owner;

  /// Returns the owner, or null if it does not exist. Fails if it has an unanswered request.
  StatusOr<std::shared_ptr<Owner>> FindIdle(uint64_t number) const;
  void StartRequest(Owner& owner);
  void Answer(Owner& owner, LockOutcome outcome);
  /// Ends the owner's request, decided or not, and returns its outcome.
  LockOutcome EndRequest(Owner& owner);
  /// Returns the callback that reports the outcome of a commit.
  std::function<void(CommitResult)> CommitCallback(uint64_t call,
                                                   std::shared_ptr<Owner> owner) const;

  LockService& service_;
  const std::shared_ptr<PeerChannel> channel_;
  const LockService::Token connection_;
  std::map<uint64_t, std::shared_ptr<Owner>> owners_;
};

}  // namespace sixfold::txn
