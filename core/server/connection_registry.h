// ConnectionRegistry owns the client connections of a compute process. It assigns connection ids,
// finds the target of KILL, and holds the max_connections limit. It also lists the sessions in
// which scheduled events run. Those belong to the event scheduler and do not count as clients.
//
// Invariants
// 1. While the workers run, a client connection is destroyed only on its own event loop. That loop
//    may therefore use the connection without holding the mutex.
// 2. Other threads reach a connection only in a visitor, which runs with the mutex held.
//
// Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_map>
#include <vector>

#include "core/base/ids.h"
#include "core/base/mutex.h"
#include "core/server/admin/connection_limit.h"

namespace sixfold::server {

class Connection;
class GlobalVariables;
class LoopSlot;
class Session;
class WorkerPool;
enum class KillKind : int;

class ConnectionRegistry {
 public:
  using Visitor = std::function<void(Connection&)>;
  using SessionVisitor = std::function<void(Session& session, bool logged_in)>;
  using Factory = std::function<std::unique_ptr<Connection>(ConnectionId)>;

  /// Passes its arguments on to the constructor of ConnectionLimit.
  ConnectionRegistry(GlobalVariables& globals, uint64_t open_files, uint64_t workers);
  ~ConnectionRegistry();

  ConnectionLimit& limit() { return limit_; }
  /// Returns the mutex under which the statistics of a session move to the totals of its account.
  /// Hold it to add up closed and open sessions, so that each is counted exactly once.
  Mutex& totals_mutex() const { return totals_mutex_; }
  /// Returns the number of client connections, including those that have not logged in yet.
  size_t connection_count() const;
  /// Returns true if a client has this id. Events are not considered.
  bool HasConnection(ConnectionId id) const;

  /// Holds the result of Add().
  struct Added {
    Connection& connection;
    size_t connection_count;  // The count includes the new connection.
  };
  /// Assigns an id and stores the connection that `create` makes for it. `create` runs with the
  /// mutex held. A migrated session passes its former id as `wanted_id` and keeps it, unless this
  /// process may have used that id. A new client passes 0.
  Added Add(uint64_t wanted_id, const Factory& create);
  /// Destroys the connection once the current callback has returned. Call it on the connection's
  /// event loop.
  void RemoveLater(Connection& connection);
  /// Destroys all client connections. The workers must have stopped.
  void Clear();

  /// Returns an unused id for a session that has no client.
  ConnectionId NewConnectionId();
  /// Makes the session of a running event visible to ForEachSession() and Kill().
  /// Call UnregisterEvent() before the session is destroyed.
  void RegisterEvent(Session& session);
  void UnregisterEvent(Session& session);

  /// Calls `visit` for each client connection with the mutex held. `visit` must be brief and must
  /// not call the registry.
  void ForEachConnection(const Visitor& visit) const;
  /// Calls `visit` for the session of each client and of each running event, under the same rules
  /// as ForEachConnection(). An event always counts as logged in.
  void ForEachSession(const SessionVisitor& visit) const;
  /// Returns the client connections of the event loop `slot`. Call it only on that loop.
  std::vector<Connection*> ConnectionsOf(const LoopSlot& slot) const;
  /// Makes each event loop of `pool` call `method` on its client connections. Does not wait.
  void PostToEachConnection(WorkerPool& pool, void (Connection::*method)());

  /// Interrupts a client or a running event. Returns false if neither has this id.
  bool Kill(ConnectionId id, KillKind kind);
  /// Does the same as KILL CONNECTION for every client. Does not wait for them to close.
  void KillAllClients();
  /// Closes the oldest connection that has not logged in, if too many connections are still in
  /// their handshake. admin/connection_limit.h gives the rules.
  void EvictOldestLogin();

 private:
  /// Returns `wanted` if this process has never assigned that id, and a new id otherwise.
  ConnectionId AssignId(uint64_t wanted) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  ConnectionLimit limit_;
  mutable Mutex totals_mutex_ ABSL_ACQUIRED_BEFORE(mutex_);
  mutable Mutex mutex_;
  std::unordered_map<uint64_t, std::unique_ptr<Connection>> connections_ ABSL_GUARDED_BY(mutex_);
  std::vector<Session*> event_sessions_ ABSL_GUARDED_BY(mutex_);
  uint64_t next_connection_ ABSL_GUARDED_BY(mutex_) = 1;
};

}  // namespace sixfold::server
