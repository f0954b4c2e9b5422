#include "core/engine/txn/multi_writer/writer_router.h"

#include <algorithm>

#include "core/base/blocking.h"

namespace sixfold::txn {

OwnerRouting& WriterRouter::RoutingOf(LockOwner& owner) {
  if (owner.routing() == nullptr) owner.set_routing(std::make_shared<OwnerRouting>());
  return *owner.routing();
}

ClientOwner* WriterRouter::ClientOf(const LockOwner& owner) {
  return owner.routing() == nullptr ? nullptr : owner.routing()->client.get();
}

const LockClient::Owner& WriterRouter::Bind(LockOwner& owner, ConnectionId connection) {
  LockClient::Owner& client = RoutingOf(owner).client;
  if (client != nullptr) return client;
  client = std::make_shared<ClientOwner>();
  client->identity = {owner.id(), connection};
  const LockOwner* const related = owner.table_locks();
  if (related != nullptr && related->routing() != nullptr)
    client->related = related->routing()->client;
  return client;
}

/// The commits of other writers are never in the CommitOverlay of a peer.
void WriterRouter::RequireLsn(LockOwner& owner, Lsn lsn) {
  freshness_.RecordOutsideOverlay(lsn);
  owner.set_required_lsn(std::max(owner.required_lsn(), lsn));
}

bool WriterRouter::HasLostLocks(const LockOwner* owner) const {
  const ClientOwner* const client = owner == nullptr ? nullptr : ClientOf(*owner);
  return client != nullptr && client_.IsLost(*client);
}

std::optional<LockOutcome> WriterRouter::Route(LockOwner& owner, ConnectionId connection,
                                               const LockRequest& request,
                                               const LockWaitOptions& wait_options) {
  if (link_.state() != CoordinatorLink::State::kDetached) {
    if (const auto grant =
            requests_.Acquire(Bind(owner, connection), owner.weight(), request, wait_options)) {
      RequireLsn(owner, grant->required);
      return grant->outcome;
    }
  }
  if (HasLostLocks(&owner) || HasLostLocks(owner.table_locks())) return LockOutcome::kDeadlock;
  if (owner.routing() != nullptr) owner.routing()->client.reset();
  if (IsStrongLock(request) && RoutingOf(owner).strong_lock == nullptr) AnnounceStrongLock(owner);
  return std::nullopt;
}

/// The wait is short, because a peer that does not answer is disconnected.
void WriterRouter::AnnounceStrongLock(LockOwner& owner) {
  RoutingOf(owner).strong_lock = service_.HoldStrongLock(/*for_peer=*/false);
  const auto is_done = std::make_shared<std::atomic<bool>>(false);
  service_.Announce([is_done] {
    is_done->store(true);
    is_done->notify_one();
  });
  if (is_done->load()) return;
  const BlockingScope blocking;
  is_done->wait(false);
}

void WriterRouter::Lower(LockOwner& owner, std::string_view key, std::optional<LockMode> mode) {
  if (ClientOwner* const client = ClientOf(owner)) client_.Lower(*client, key, mode);
}

void WriterRouter::Release(LockOwner& owner) {
  if (ClientOwner* const client = ClientOf(owner)) requests_.Release(*client);
  owner.set_routing(nullptr);
}

bool WriterRouter::HoldsRecord(const LockOwner& owner, std::string_view key, LockMode mode) {
  const ClientOwner* const client = ClientOf(owner);
  return client != nullptr && client_.Holds(*client, key, mode);
}

/// A lock that ended with its connection counts as wanted, so that its holder gives it up.
bool WriterRouter::HasWaiters(const LockOwner& owner) {
  const ClientOwner* const client = ClientOf(owner);
  if (client == nullptr) return false;
  const uint64_t number = client_.NumberOf(*client);
  if (number == 0) return true;
  if (!client_.has_strong_locks()) return false;
  const auto reply = requests_.Query(QueryMessage::Kind::kHasWaiters, number, /*killed=*/nullptr);
  return !reply || reply->value != 0;
}

}  // namespace sixfold::txn
