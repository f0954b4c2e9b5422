// Server assembles sixfold-postgres, the process of one PostgreSQL instance, and runs its main
// loop.
//
// A writer does not outlive its PostgreSQL. It kills PostgreSQL and exits if a commit fails, if
// it is fenced, or if the postmaster stops accepting clients. While the writer's lease has lapsed,
// PostgreSQL is suspended, because another writer may have changed the rows that it has cached.
//
// A reader restarts only its PostgreSQL if that fails or falls far behind.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/runtime/worker_thread.h"
#include "core/instance/tick_pace.h"
#include "core/postgres/client_port.h"
#include "core/postgres/control_requests.h"

namespace sixfold::postgres {

class Server {
 public:
  Server(ClusterConfig cluster, InstanceConfig self)
      : cluster_(std::move(cluster)), self_(std::move(self)) {}

  /// Opens the volume and the sockets. Returns InvalidArgument if a restart would not help.
  Status Start();
  /// Serves until the process must end, and returns its exit status. PostgreSQL has been killed by
  /// then. Other threads may still be blocked, so the caller must exit without destroying the
  /// object.
  int Run();

 private:
  void StartStandby();
  void AnnounceReadiness();
  void WatchTimersAndSignals();
  void StartMaintenance();
  /// Does the periodic work that may block, on the background thread.
  void Maintain();
  void AdmitReaders(Primary& primary);
  void Tick();
  /// Returns the reason why the writer must give up its role, if there is one.
  Status CheckWriter(Primary& primary);
  /// Returns the reason why a reader must restart PostgreSQL, if there is one.
  Status CheckReader();
  Status CheckPostmasterAccepts();
  /// Shuts PostgreSQL down with a checkpoint, calls `then`, and ends Run().
  void Stop(std::function<void()> then);
  void OnPrimaryEnd();
  void Finish(const Status& reason);

  const ClusterConfig cluster_;
  const InstanceConfig self_;
  SystemClock clock_;
  EventLoop loop_;
  instance::ServerState state_{clock_};
  std::optional<Instance> instance_;
  std::optional<ClientSessions> sessions_;
  std::optional<ClientPort> clients_;
  std::optional<ControlRequests> requests_;
  std::unique_ptr<topology::ControlServer> control_;
  WorkerThread maintainer_{loop_};
  bool is_maintaining_ = false;
  bool has_been_promoted_ = false;
  uint64_t next_admission_ms_ = 0;  // Only `maintainer_` uses it.
  /// Until this time, the instance may wait for its standby before it announces that it is ready.
  std::optional<uint64_t> ready_by_ms_;
  instance::TickPace tick_pace_;
  EventLoop::Watch tick_;
  std::vector<EventLoop::Watch> watches_;
  bool is_suspended_ = false;
  std::vector<std::function<void()>> after_stop_;
  std::optional<int> exit_status_;
};

}  // namespace sixfold::postgres
