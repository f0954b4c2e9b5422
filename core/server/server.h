// Server assembles the parts of one compute process, starts and stops them, and runs the main loop.
//
//   Instance            the volume and the role (reader or writer)
//   ServerState         ready, draining connections, shutting down or fenced; the status page
//   ServerVariables     global variables, parameters and SET PERSIST
//   ConnectionRegistry  the connections, KILL and max_connections
//   Monitoring          status counters, statement statistics and logs
//   Accounts            logins and privilege checks
//   ServiceClients      the client of S3, Lambda and the other external services
//   WriteForwarding     the forwarding of writes from readers to the writer
//   WriterGroup         the connections between the writers of a multi-master cluster
//   BinlogSource        the binary log and the clients that read it
//   Replica             replication from an external MySQL or MariaDB server
//   BlueGreenSide       the role in a blue/green deployment
//   WorkerPool          the event loops and threads that serve the connections
//   InstanceCapacity    the limits on workers and memory, which follow the class or the load
//
// The main loop serves the sockets of docs/internals/formats/compute-sockets.md through
// ClientAcceptor, HandoffPort and ControlRequests. Code that needs only some of the parts should
// take those instead of the Server.
//
// The accessors are thread-safe. Each part documents the threads that may use it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "core/base/clock.h"
#include "core/base/random.h"
#include "core/base/status.h"
#include "core/cluster/config/cluster_config.h"
#include "core/engine/plan/temporary_space.h"
#include "core/server/limits/session_limits.h"

namespace sixfold::plan {
class PlanAdvisor;
class VirtualTables;
}  // namespace sixfold::plan
namespace sixfold::protocol {
class KeyPair;
class Sha2Cache;
}  // namespace sixfold::protocol

namespace sixfold::instance {
class ServerState;
}

namespace sixfold::server {

class Accounts;
class BinlogSource;
class BlueGreenSide;
class ConnectionRegistry;
class DurableCallSender;
class GracefulShutdown;
class EventScheduler;
class GlobalVariables;
class HandoffPort;
class Instance;
class InstanceCapacity;
class Monitoring;
class ProgramCache;
class Replica;
class ServerVariables;
class ServiceClients;
class Session;
class SharedPlans;
class WorkerPool;
class WriteForwarding;
class WriterGroup;

class Server {
 public:
  Server(ClusterConfig cluster, InstanceConfig self);
  ~Server();

  /// Opens the volume for reading, starts the workers and opens the sockets. Returns once clients
  /// can connect, or with the error of the step that failed.
  Status Start();
  /// Runs the main loop until SIGTERM, SIGINT, a shutdown command or a backtrack, then closes all
  /// clients.
  void RunUntilStopped();
  /// Returns the status with which the process should exit after RunUntilStopped().
  int exit_status() const;
  /// Hands the clients back to the proxy, then ends the main loop. Does not wait. Thread-safe.
  void RequestStop();
  /// Works like RequestStop(), and calls `then` on the main loop once the clients have gone.
  void StopGracefully(std::function<void()> then);

  /// Updates the parts that cache global variables. Call it after changing any. Thread-safe.
  void GlobalsChanged();
  /// Applies a new class and a new capacity range of the cluster. Call it after Start(), from one
  /// thread at a time.
  void Resize(const std::string& size_class, const std::optional<ServerlessConfig>& serverless);
  /// Returns true if read_only, super_read_only or the role in a blue/green deployment keeps this
  /// session from changing data.
  bool refuses_changes(Session& session);

  Instance& instance() { return *instance_; }
  instance::ServerState& state() { return *state_; }
  ServerVariables& variables() { return *variables_; }
  /// Returns variables().globals().
  GlobalVariables& globals();
  ConnectionRegistry& connections() { return *connections_; }
  Monitoring& monitoring() { return *monitoring_; }
  Accounts& accounts() { return *accounts_; }
  ServiceClients& services() { return *services_; }
  WriteForwarding& forwarding() { return *forwarding_; }
  Replica& replica() { return *replica_; }
  BlueGreenSide& blue_green() { return *blue_green_; }
  SharedPlans& shared_plans() { return *shared_plans_; }
  plan::PlanAdvisor& plan_advisor() { return *plan_advisor_; }
  ProgramCache& program_cache() { return *program_cache_; }
  plan::VirtualTables& virtual_tables() { return *virtual_tables_; }
  protocol::Sha2Cache& sha2_cache() { return *sha2_cache_; }
  Clock& clock() { return clock_; }
  Random& random() { return random_; }
  const MemoryLimits& memory_limits() const { return memory_limits_; }
  plan::TemporarySpace& temporary_space() { return temporary_space_; }

  // Start() creates the following parts.
  BinlogSource& binlog() { return *binlog_; }
  /// Returns null unless the process has started with `engine_mode: multimaster`.
  WriterGroup* writers() { return writers_.get(); }
  WorkerPool& pool() { return *pool_; }
  InstanceCapacity& capacity() { return *capacity_; }
  DurableCallSender& durable_calls() { return *durable_calls_; }
  HandoffPort& handoffs();
  GracefulShutdown& graceful_shutdown();
  const protocol::KeyPair* keys() const { return keys_.get(); }
  /// Returns the time of Start() on the monotonic clock, in milliseconds.
  uint64_t started_ms() const { return started_ms_; }

 private:
  struct MainLoop;

  Status ApplyConfiguration();
  Status OpenControlSocket();
  Status OpenVolume();
  void StartWorkers();
  Status OpenClientSockets();
  void WatchTimersAndSignals();
  void Tick();
  void WatchBacktracks();

  SystemClock clock_;
  SystemRandom random_;
  const ClusterConfig cluster_;
  const InstanceConfig self_;
  MemoryLimits memory_limits_;
  plan::TemporarySpace temporary_space_;
  uint64_t started_ms_ = 0;
  bool restart_requested_ = false;

  // A part may use those declared before it.
  std::unique_ptr<ServiceClients> services_;
  std::unique_ptr<instance::ServerState> state_;
  std::unique_ptr<Instance> instance_;
  std::unique_ptr<ServerVariables> variables_;
  std::unique_ptr<WriteForwarding> forwarding_;
  std::unique_ptr<BinlogSource> binlog_;
  std::unique_ptr<ConnectionRegistry> connections_;
  std::unique_ptr<Monitoring> monitoring_;
  std::unique_ptr<SharedPlans> shared_plans_;
  std::unique_ptr<plan::PlanAdvisor> plan_advisor_;
  std::unique_ptr<ProgramCache> program_cache_;
  std::unique_ptr<protocol::KeyPair> keys_;
  std::unique_ptr<protocol::Sha2Cache> sha2_cache_;
  std::unique_ptr<Accounts> accounts_;
  std::unique_ptr<plan::VirtualTables> virtual_tables_;
  std::unique_ptr<Replica> replica_;
  std::unique_ptr<BlueGreenSide> blue_green_;
  std::unique_ptr<WorkerPool> pool_;
  std::unique_ptr<InstanceCapacity> capacity_;
  std::unique_ptr<DurableCallSender> durable_calls_;
  std::unique_ptr<MainLoop> main_;
  std::unique_ptr<WriterGroup> writers_;
  std::unique_ptr<EventScheduler> events_;
};

}  // namespace sixfold::server
