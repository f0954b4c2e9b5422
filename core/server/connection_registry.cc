#include "core/server/connection_registry.h"

#include <algorithm>
#include <utility>

#include "core/base/runtime/event_loop.h"
#include "core/server/mysql/connection.h"
#include "core/server/session/session.h"
#include "core/server/worker_pool.h"

namespace sixfold::server {

ConnectionRegistry::ConnectionRegistry(GlobalVariables& globals, uint64_t open_files,
                                       uint64_t workers)
    : limit_(globals, open_files, workers) {}

ConnectionRegistry::~ConnectionRegistry() = default;

size_t ConnectionRegistry::connection_count() const {
  MutexLock lock(mutex_);
  return connections_.size();
}

bool ConnectionRegistry::HasConnection(ConnectionId id) const {
  MutexLock lock(mutex_);
  return connections_.contains(id.value());
}

ConnectionRegistry::Added ConnectionRegistry::Add(uint64_t wanted_id, const Factory& create) {
  MutexLock lock(mutex_);
  const ConnectionId id = AssignId(wanted_id);
  std::unique_ptr<Connection> owned = create(id);
  Connection& connection = *owned;
  connections_.emplace(id.value(), std::move(owned));
  return {connection, connections_.size()};
}

ConnectionId ConnectionRegistry::AssignId(uint64_t wanted) {
  if (wanted >= next_connection_ && wanted <= UINT32_MAX && !connections_.contains(wanted))
    return ConnectionId(wanted);
  while (connections_.contains(next_connection_)) ++next_connection_;
  return ConnectionId(next_connection_++);
}

void ConnectionRegistry::RemoveLater(Connection& connection) {
  // The Watch of the running callback is part of the connection, so the callback must return first.
  connection.slot().events().Post([this, id = connection.id()] {
    std::unique_ptr<Connection> gone;
    MutexLock totals(totals_mutex_);
    MutexLock lock(mutex_);
    const auto found = connections_.find(id.value());
    if (found == connections_.end()) return;
    gone = std::move(found->second);
    connections_.erase(found);
    gone->session().CloseStatistics();
  });
}

void ConnectionRegistry::Clear() {
  MutexLock lock(mutex_);
  connections_.clear();
}

ConnectionId ConnectionRegistry::NewConnectionId() {
  MutexLock lock(mutex_);
  return AssignId(0);
}

void ConnectionRegistry::RegisterEvent(Session& session) {
  MutexLock lock(mutex_);
  event_sessions_.push_back(&session);
}

void ConnectionRegistry::UnregisterEvent(Session& session) {
  MutexLock totals(totals_mutex_);
  session.CloseStatistics();
  MutexLock lock(mutex_);
  std::erase(event_sessions_, &session);
}

void ConnectionRegistry::ForEachConnection(const Visitor& visit) const {
  MutexLock lock(mutex_);
  for (auto& [id, connection] : connections_) visit(*connection);
}

void ConnectionRegistry::ForEachSession(const SessionVisitor& visit) const {
  MutexLock lock(mutex_);
  for (auto& [id, connection] : connections_) visit(connection->session(), connection->logged_in());
  for (Session* session : event_sessions_) visit(*session, /*logged_in=*/true);
}

std::vector<Connection*> ConnectionRegistry::ConnectionsOf(const LoopSlot& slot) const {
  std::vector<Connection*> here;
  ForEachConnection([&](Connection& connection) {
    if (&connection.slot() == &slot) here.push_back(&connection);
  });
  return here;
}

void ConnectionRegistry::PostToEachConnection(WorkerPool& pool, void (Connection::*method)()) {
  for (size_t i = 0; i < pool.loop_count(); ++i) {
    LoopSlot& slot = pool.slot(i);
    slot.events().Post([this, &slot, method] {
      for (Connection* connection : ConnectionsOf(slot)) (connection->*method)();
    });
  }
}

bool ConnectionRegistry::Kill(ConnectionId id, KillKind kind) {
  MutexLock lock(mutex_);
  if (const auto client = connections_.find(id.value()); client != connections_.end()) {
    client->second->Kill(kind);
    return true;
  }
  const auto event = std::ranges::find(event_sessions_, id, &Session::connection_id);
  if (event == event_sessions_.end()) return false;
  (*event)->activity().Interrupt(kind);
  return true;
}

void ConnectionRegistry::KillAllClients() {
  ForEachConnection([](Connection& connection) { connection.Kill(KillKind::kConnection); });
}

void ConnectionRegistry::EvictOldestLogin() {
  const uint64_t threshold = limit_.eviction_threshold();
  MutexLock lock(mutex_);
  if (connections_.size() < threshold) return;
  Connection* victim = nullptr;
  const auto rank = [](const Connection& one) { return std::pair(one.has_responded(), one.id()); };
  uint64_t not_evicted = 0;
  for (const auto& [id, connection] : connections_) {
    if (connection->evicted()) continue;
    ++not_evicted;
    if (connection->logged_in() || connection->origin().has_session) continue;
    if (victim == nullptr || rank(*connection) < rank(*victim)) victim = connection.get();
  }
  if (victim == nullptr || not_evicted < threshold) return;
  victim->set_evicted();
  victim->slot().events().Post([this, id = victim->id()] {
    MutexLock lookup(mutex_);
    const auto found = connections_.find(id.value());
    if (found == connections_.end()) return;
    Connection& connection = *found->second;  // Only this loop can destroy it.
    lookup.Unlock();
    connection.FinishEviction();
  });
}

}  // namespace sixfold::server
