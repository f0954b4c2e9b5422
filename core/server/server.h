// Server: everything of one compute process, put together: the instance and its role, workers,
// connections, accounts, variables, and the sockets clients and supervisors come by.
//
// Sockets (docs/formats/compute-sockets.md): the hand-off socket from the proxy, the instance's own
// MySQL socket, the control socket. The status page tells proxy and sixfoldd how the process is.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "core/base/clock.h"
#include "core/base/disk/unique_fd.h"
#include "core/base/ids.h"
#include "core/base/random.h"
#include "core/base/status.h"
#include "core/config/cluster_config.h"
#include "core/plan/temporary_space.h"
#include "core/server/limits/session_limits.h"

namespace sixfold::plan {
class VirtualTables;
}
namespace sixfold::protocol {
class KeyPair;
class Sha2Cache;
}  // namespace sixfold::protocol
namespace sixfold::topology {
enum class HandoffVerdict : uint16_t;
struct Handoff;
class InstanceStatusWriter;
}  // namespace sixfold::topology

namespace sixfold::server {

class Accounts;
class AuditLog;
class Connection;
class ConnectionLimit;
class DeadlockLog;
class Departure;
class GlobalVariables;
class HandoffPort;
class Instance;
class LoadSamples;
class LoopSlot;
class Parameters;
class PersistedVariables;
class EventScheduler;
class PastStatements;
class PastWaits;
class ProgramCache;
class QueryLog;
class Session;
class SharedPlans;
class StatementDigests;
class StatusCounters;
class WorkerPool;
struct ClientOrigin;
struct SessionState;
enum class KillKind : int;

class Server {
 public:
  Server(ClusterConfig cluster, InstanceConfig self);
  ~Server();

  /// Opens sockets, keys and the volume; returns once clients can come.
  Status Start();
  /// Until SIGTERM, SIGINT or a shutdown command.
  void RunUntilStopped();
  /// Gives clients back to the proxy, then ends the process. Thread-safe.
  void RequestStop();
  /// The same; `then` runs at the main loop once the clients have gone.
  void Leave(std::function<void()> then);
  /// At the main loop: new clients are sent elsewhere, those there stay.
  void SetDraining(bool draining);
  /// The same, and those there go as soon as nothing holds them.
  void BeginLeaving();
  /// Thread-safe.
  bool leaving() const { return leaving_.load(std::memory_order_relaxed); }
  Departure& departure();
  HandoffPort& handoffs();
  /// At the main loop: what the status page says is so now.
  void PublishStatus();

  Clock& clock() { return clock_; }
  Random& random() { return random_; }
  Instance& instance() { return *instance_; }
  WorkerPool& pool() { return *pool_; }
  GlobalVariables& globals() { return *globals_; }
  PersistedVariables& persisted() { return *persisted_; }
  Parameters& parameters() { return *parameters_; }
  Accounts& accounts() { return *accounts_; }
  StatusCounters& counters() { return *counters_; }
  StatementDigests& statement_digests() { return *statement_digests_; }
  PastStatements& past_statements() { return *past_statements_; }
  PastWaits& past_waits() { return *past_waits_; }
  DeadlockLog& deadlock_log() { return *deadlock_log_; }
  QueryLog& query_log() { return *query_log_; }
  AuditLog& audit_log() { return *audit_log_; }
  LoadSamples& load_samples() { return *load_samples_; }
  SharedPlans& shared_plans() { return *shared_plans_; }
  ProgramCache& program_cache() { return *program_cache_; }
  /// For a session without a client.
  ConnectionId NewConnectionId();
  plan::VirtualTables& virtual_tables() { return *virtual_tables_; }
  const protocol::KeyPair* keys() const { return keys_.get(); }
  protocol::Sha2Cache& sha2_cache() { return *sha2_cache_; }
  uint64_t login_timeout_ms() const;
  uint64_t started_ms() const { return started_ms_; }
  const MemoryLimits& memory_limits() const { return memory_limits_; }
  plan::TemporarySpace& temporary_space() { return temporary_space_; }
  /// What the watchdog looks at while sessions are busy; counted up by whatever works. May be null.
  std::atomic<uint64_t>* worker_progress();

  bool HasConnection(ConnectionId id) const;
  /// Interrupts a client or a running event. Returns false if neither has this id.
  bool Kill(ConnectionId id, KillKind kind);
  /// Calls with each connection while it cannot go away; brief work only.
  void ForEachConnection(const std::function<void(Connection&)>& visit);
  /// Works like ForEachConnection(), and also visits the connections in which events are running.
  void ForEachConnectionOrEvent(const std::function<void(Connection&)>& visit);
  /// Makes the connection of a running event visible to ForEachConnectionOrEvent() and Kill().
  /// Call UnregisterEvent() before the connection is destroyed.
  void RegisterEvent(Connection& connection);
  void UnregisterEvent(Connection& connection);
  size_t connection_count() const;
  ConnectionLimit& connection_limit() { return *connection_limit_; }
  /// SUPER or CONNECTION_ADMIN.
  bool IsAdministrator(Session& session);
  /// Has each connection do this at its loop, soon.
  void VisitConnections(void (Connection::*visit)());

  /// At the main loop: may the client come here?
  topology::HandoffVerdict Judge(const topology::Handoff& handoff) const;
  /// At the main loop: greets a new client.
  void Adopt(UniqueFd socket, ClientOrigin origin);
  /// At the main loop: a client with a session of another process. `done` as in Connection::Resume.
  void AdoptSession(UniqueFd socket, ClientOrigin origin, SessionState state,
                    std::function<void(Connection&, topology::HandoffVerdict)> done);
  /// At the connection's loop: destroys it once the callback has returned.
  void Forget(Connection& connection);
  void CloseAllClients();
  void CountAbortedConnect();
  /// After SET GLOBAL and at the start: what is looked at often is kept ready.
  void GlobalsChanged();
  /// read_only or super_read_only stands against changes by this session.
  bool refuses_changes(Session& session);
  /// A boolean global variable.
  bool globals_flag(std::string_view name) const;

 private:
  struct Sockets;
  enum class ReadOnly : uint8_t { kNobody, kOrdinaryAccounts, kEverybody };

  Connection& AddConnection(UniqueFd socket, ClientOrigin origin, uint64_t wanted_id);
  ConnectionId FreeConnectionId(uint64_t wanted);
  std::vector<Connection*> ConnectionsOf(const LoopSlot& slot);
  void EvictOldestLogin();
  void AcceptLocal();
  Status ListenForRelays();
  void AcceptRelays();
  void Tick();

  SystemClock clock_;
  SystemRandom random_;
  const ClusterConfig cluster_;
  const InstanceConfig self_;
  const MemoryLimits memory_limits_;
  plan::TemporarySpace temporary_space_;
  uint64_t started_ms_ = 0;
  std::atomic<bool> leaving_{false};

  std::unique_ptr<topology::InstanceStatusWriter> status_;
  std::unique_ptr<Instance> instance_;
  std::unique_ptr<GlobalVariables> globals_;
  std::unique_ptr<ConnectionLimit> connection_limit_;
  std::atomic<ReadOnly> read_only_{ReadOnly::kNobody};  // for whom this writer is
  std::unique_ptr<PersistedVariables> persisted_;
  std::unique_ptr<Parameters> parameters_;
  std::unique_ptr<StatusCounters> counters_;
  std::unique_ptr<StatementDigests> statement_digests_;
  std::unique_ptr<PastStatements> past_statements_;
  std::unique_ptr<PastWaits> past_waits_;
  std::unique_ptr<DeadlockLog> deadlock_log_;
  std::unique_ptr<QueryLog> query_log_;
  std::unique_ptr<AuditLog> audit_log_;
  std::unique_ptr<LoadSamples> load_samples_;
  std::unique_ptr<SharedPlans> shared_plans_;
  std::unique_ptr<ProgramCache> program_cache_;
  std::unique_ptr<protocol::KeyPair> keys_;
  std::unique_ptr<protocol::Sha2Cache> sha2_cache_;
  std::unique_ptr<Accounts> accounts_;
  std::unique_ptr<plan::VirtualTables> virtual_tables_;
  std::unique_ptr<WorkerPool> pool_;
  std::unique_ptr<Sockets> sockets_;
  std::unique_ptr<EventScheduler> events_;

  mutable std::mutex connections_mutex_;
  std::unordered_map<uint64_t, std::unique_ptr<Connection>> connections_;  // guarded
  std::vector<Connection*> event_connections_;                             // guarded
  uint64_t next_connection_ = 1;                                           // guarded
};

}  // namespace sixfold::server
