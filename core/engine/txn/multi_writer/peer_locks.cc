#include "core/engine/txn/multi_writer/peer_locks.h"

#include <optional>
#include <utility>

#include "core/base/log.h"
#include "core/base/sim_hooks.h"
#include "core/engine/txn/freshness.h"
#include "core/engine/txn/multi_writer/lock_listing.h"

namespace sixfold::txn {
namespace {

constexpr size_t kMaxOwnersPerPeer = 1 << 20;
/// A DefinitionHold is related to a transaction, and that to the session's table locks.
constexpr int kMaxRelatedOwners = 2;

/// Returns the LSN that a read of what `request` locks needs (see core/engine/txn/freshness.h).
Lsn LsnForLockedRows(const CoordinatedVolume& volume, const LockRequest& request) {
  using Kind = LockRequest::Kind;
  if (IsStrongLock(request)) return volume.State().snapshot;  // It replaces the locks on all rows.
  if (request.mode == LockMode::kNone || IsMetadataLockPrefix(request.prefix)) return Lsn();
  const bool is_range = request.kind == Kind::kNextKey || request.kind == Kind::kGap;
  return volume.RequiredLsn(Freshness::SlotOf(is_range ? request.prefix : request.key));
}

}  // namespace

/// Holds a lock request until it is answered.
struct UnansweredRequest {
  explicit UnansweredRequest(const AcquireMessage& received)
      : prefix(received.lock.prefix),
        low(received.lock.low),
        key(received.lock.key),
        message(received) {
    message.lock = {received.lock.kind, prefix, low, key, received.lock.mode};
  }
  UnansweredRequest(const UnansweredRequest&) = delete;

  const std::string prefix, low, key;
  AcquireMessage message;  // It points into the strings.
  bool is_in_table = false;
};

/// Its locks end with the last reference to it. An undecided commit holds such a reference.
struct PeerLocks::Owner {
  Owner(LockTable& table, TxnId id, std::shared_ptr<Owner> related_owner, LockService::Token token)
      : locks(table),
        connection(std::move(token)),
        related(std::move(related_owner)),
        depth(related == nullptr ? 0 : related->depth + 1),
        core(id, related == nullptr ? nullptr : &related->core.owner) {}
  ~Owner() { locks.ReleaseAll(core.owner); }

  LockTable& locks;
  const LockService::Token connection;
  const std::shared_ptr<Owner> related;
  const int depth;
  LockService::Token strong_lock;
  TransactionCore core;
  std::optional<UnansweredRequest> request;
  /// True while the commit of a related owner relies on these locks.
  std::atomic<bool> covers_commit{false};
};

PeerLocks::PeerLocks(LockService& service, std::shared_ptr<PeerChannel> channel,
                     LockService::Token connection)
    : service_(service), channel_(std::move(channel)), connection_(std::move(connection)) {}

PeerLocks::~PeerLocks() {
  for (const auto& [number, owner] : owners_) {
    if (owner->request) EndRequest(*owner);
  }
}

StatusOr<std::shared_ptr<PeerLocks::Owner>> PeerLocks::FindIdle(uint64_t number) const {
  const auto found = owners_.find(number);
  if (found == owners_.end()) return std::shared_ptr<Owner>();
  if (found->second->request)
    return InvalidArgument("owner {} is still waiting for a lock", number);
  return found->second;
}

Status PeerLocks::Handle(const OpenOwnerMessage& message) {
  const auto found = owners_.find(message.related);
  const std::shared_ptr<Owner> related = found == owners_.end() ? nullptr : found->second;
  if (message.owner == 0 || owners_.contains(message.owner) ||
      owners_.size() >= kMaxOwnersPerPeer ||
      (related != nullptr && related->depth >= kMaxRelatedOwners)) {
    return InvalidArgument("owner {} cannot be created", message.owner);
  }
  ASSIGN_OR_RETURN(const uint64_t id, service_.volume().ReserveIds(1));
  owners_[message.owner] =
      std::make_shared<Owner>(service_.locks(), TxnId(id), related, connection_);
  return OkStatus();
}

Status PeerLocks::Handle(const TransferMessage& message) {
  ASSIGN_OR_RETURN(const LockRequest lock, RecordLockRequest(message.key, message.mode));
  const auto found = owners_.find(message.owner);
  if (found == owners_.end() || !IsWeakLock(lock))
    return InvalidArgument("owner {} cannot transfer this lock", message.owner);
  service_.locks().Restore(
      found->second->core.owner,
      {.mode = lock.mode, .index = std::string(lock.prefix), .low = std::string(lock.key)});
  return OkStatus();
}

// ---- requests ----

Status PeerLocks::Handle(const AcquireMessage& message) {
  RETURN_IF_ERROR(ValidateLockRequest(message.lock));
  ASSIGN_OR_RETURN(const std::shared_ptr<Owner> owner, FindIdle(message.owner));
  if (owner == nullptr) {
    channel_->Send({ReplyCode::kLocksLost, message.call});
    return OkStatus();
  }
  owner->core.owner.set_weight(message.weight);
  owner->request.emplace(message);
  if (owner->strong_lock == nullptr && IsStrongLock(message.lock)) {
    owner->strong_lock = service_.HoldStrongLock(/*for_peer=*/true);
    service_.Announce([channel = channel_, number = message.owner, call = message.call] {
      channel->Resume(number, call);
    });
  } else {
    StartRequest(*owner);
  }
  return OkStatus();
}

void PeerLocks::StartRequest(Owner& owner) {
  const AcquireMessage& message = owner.request->message;
  // The wait ends before this object does, so the callback cannot outlive the channel.
  const auto resume = [channel = channel_.get(), &message] {
    channel->Resume(message.owner, message.call);
  };
  const auto outcome =
      service_.locks().StartRequest(owner.core.owner, message.lock, message.wait, resume);
  if (outcome) return Answer(owner, *outcome);
  owner.request->is_in_table = true;
  channel_->Send({ReplyCode::kWaiting, message.call});
}

void PeerLocks::ResumeRequests() {
  for (const auto& [number, call] : channel_->TakeResumed()) {
    const auto found = owners_.find(number);
    if (found == owners_.end()) continue;
    Owner& owner = *found->second;
    if (!owner.request || owner.request->message.call != call) continue;  // It was cancelled.
    if (owner.request->is_in_table) {
      Answer(owner, EndRequest(owner));
    } else {
      StartRequest(owner);
    }
  }
}

LockOutcome PeerLocks::EndRequest(Owner& owner) {
  if (owner.request->is_in_table) return service_.locks().FinishWait(owner.core.owner);
  owner.strong_lock.reset();  // Its announcement is incomplete, so the next request needs another.
  return LockOutcome::kKilled;
}

void PeerLocks::Answer(Owner& owner, LockOutcome outcome) {
  const AcquireMessage& message = owner.request->message;
  const Lsn required = Holds(outcome) ? LsnForLockedRows(service_.volume(), message.lock) : Lsn();
  channel_->Send({ReplyCode::kOk, message.call, static_cast<uint64_t>(outcome), required.value()});
  owner.request.reset();
}

Status PeerLocks::Handle(const CancelMessage& message) {
  const auto found = owners_.find(message.owner);
  if (found != owners_.end() && found->second->request)
    Answer(*found->second, EndRequest(*found->second));
  return OkStatus();
}

bool PeerLocks::HasWaiters(uint64_t owner) const {
  const auto found = owners_.find(owner);
  return found != owners_.end() && service_.locks().HasWaiters(found->second->core.owner);
}

std::string PeerLocks::ListAll() const {
  std::map<TxnId, uint64_t> numbers;
  for (const auto& [number, owner] : owners_) numbers[owner->core.owner.id()] = number;
  return EncodeLockListing(service_.locks().All(), numbers);
}

// ---- releases and commits ----

Status PeerLocks::Handle(const LowerMessage& message) {
  RETURN_IF_ERROR(RecordLockRequest(message.key, message.mode).status());
  if (message.mode > LockMode::kShared)
    return InvalidArgument("a lock cannot be reduced to this mode");
  ASSIGN_OR_RETURN(const std::shared_ptr<Owner> owner, FindIdle(message.owner));
  if (owner == nullptr) return OkStatus();
  if (message.undoes_last_grant) {
    service_.locks().UndoLastGrant(owner->core.owner, message.key);
  } else {
    service_.locks().DowngradeRecord(owner->core.owner, message.key, message.mode);
  }
  return OkStatus();
}

Status PeerLocks::Handle(const ReleaseMessage& message) {
  ASSIGN_OR_RETURN(const std::shared_ptr<Owner> owner, FindIdle(message.owner));
  // A related owner may keep this one in memory, but should not prolong its locks.
  if (owner != nullptr && !owner->covers_commit) {
    service_.locks().ReleaseAll(owner->core.owner);
    owner->strong_lock.reset();
  }
  owners_.erase(message.owner);
  if (message.call != 0) channel_->Send({ReplyCode::kOk, message.call});
  return OkStatus();
}

Status PeerLocks::Commit(const CommitMessage& message, ByteReader* changes,
                         const storage::Mutation& marker) {
  ASSIGN_OR_RETURN(const std::shared_ptr<Owner> owner, FindIdle(message.owner));
  if (owner == nullptr) {
    channel_->Send({ReplyCode::kLocksLost, message.call});
    return OkStatus();
  }
  ASSIGN_OR_RETURN(PeerCommit commit, DecodeCommit(changes, &owner->core));
  commit.request.txn = owner->core.owner.id();
  commit.request.mutations.push_back(marker);
  owners_.erase(message.owner);
  if (owner->related != nullptr) owner->related->covers_commit = true;
  if (SIM_BROKEN(kLocksReleasedEarly)) service_.locks().ReleaseAll(owner->core.owner);
  const auto done = CommitCallback(message.call, owner);
  const Status submitted = service_.volume().Commit({owner, &owner->core}, std::move(commit), done);
  if (submitted.ok()) return OkStatus();
  log::Warning("refused a commit of another writer: {}", ToString(submitted));
  service_.locks().ReleaseAll(owner->core.owner);
  done(CommitResult::kRefused);
  return OkStatus();
}

std::function<void(CommitResult)> PeerLocks::CommitCallback(uint64_t call,
                                                            std::shared_ptr<Owner> owner) const {
  return [&service = service_, channel = channel_, call,
          owner = std::move(owner)](CommitResult result) {
    if (result != CommitResult::kUnknown) {
      owner->strong_lock.reset();
      if (owner->related != nullptr) owner->related->covers_commit = false;
    }
    if (result == CommitResult::kOk) return channel->Send({ReplyCode::kOk, call});
    // The peer of a fenced coordinator looks the outcome up when the next epoch has opened.
    if (!service.volume().epoch()) return channel->Close();
    channel->Send(
        {result == CommitResult::kRefused ? ReplyCode::kRefused : ReplyCode::kUnknown, call});
  };
}

}  // namespace sixfold::txn
