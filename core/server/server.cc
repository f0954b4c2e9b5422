#include "core/server/server.h"

#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <optional>
#include <vector>

#include "core/base/disk/open_files.h"
#include "core/base/log.h"
#include "core/base/net/tcp_options.h"
#include "core/base/runtime/event_loop.h"
#include "core/cluster/topology/control_socket.h"
#include "core/cluster/topology/instance_status.h"
#include "core/engine/plan/advice/plan_advisor.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/instance/server_state.h"
#include "core/instance/tick_pace.h"
#include "core/protocol/key_pair.h"
#include "core/protocol/server_auth.h"
#include "core/server/admin/control_requests.h"
#include "core/server/auth/accounts.h"
#include "core/server/capacity/instance_capacity.h"
#include "core/server/connection_registry.h"
#include "core/server/handoff/graceful_shutdown.h"
#include "core/server/handoff/handoff_port.h"
#include "core/server/instance.h"
#include "core/server/monitoring.h"
#include "core/server/mysql/client_acceptor.h"
#include "core/server/mysql/connection.h"
#include "core/server/programs/event_scheduler.h"
#include "core/server/programs/program_cache.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/replication/forwarding/write_forwarding.h"
#include "core/server/replication/multi_writer/writer_group.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/replication/source/binlog_source.h"
#include "core/server/services/durable_call_sender.h"
#include "core/server/services/service_clients.h"
#include "core/server/session/session.h"
#include "core/server/session/shared_plans.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/upgrade/version_switch.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/variable_ids.h"
#include "core/server/variables/versioned_variables.h"
#include "core/server/worker_pool.h"
#include "storage/backtrack/backtrack_guard.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kSampleUs = 1'000'000;  // The interval between load samples.
constexpr uint64_t kIdleCheckUs = 1'000'000;
static_assert(kIdleCheckUs <= kSlowReaderCheckUs);
constexpr uint64_t kStopClientsMs = 3'000;

/// Returns the number of event loops, which is enough for any class that the instance may get.
size_t LoopCount(const ClusterSettings& settings) { return std::max(settings.workers, HostCpus()); }

}  // namespace

/// Holds the event loop of the main thread and the sockets, timers and signals that it watches.
struct Server::MainLoop {
  EventLoop loop;
  std::optional<ClientAcceptor> acceptor;
  std::optional<HandoffPort> handoffs;
  std::optional<GracefulShutdown> graceful_shutdown;
  instance::TickPace tick_pace;
  EventLoop::Watch tick;
  EventLoop::Watch sampling;
  EventLoop::Watch terminate;
  EventLoop::Watch interrupt;
  std::vector<EventLoop::Watch> idle_checks;  // These run on the workers' loops.
  std::unique_ptr<topology::ControlServer> control;
  std::unique_ptr<ControlRequests> requests;
};

Server::Server(ClusterConfig cluster, InstanceConfig self)
    : cluster_(std::move(cluster)),
      self_(std::move(self)),
      memory_limits_(ResourcesOf(cluster_, self_).memory_bytes),
      services_(std::make_unique<ServiceClients>(cluster_)),
      state_(std::make_unique<instance::ServerState>(clock_)),
      instance_(std::make_unique<Instance>(cluster_, self_, clock_)),
      variables_(std::make_unique<ServerVariables>(clock_, *instance_)),
      forwarding_(std::make_unique<WriteForwarding>(clock_, *instance_, globals())),
      connections_(std::make_unique<ConnectionRegistry>(globals(), OpenFileLimit(),
                                                        LoopCount(cluster_.settings))),
      monitoring_(std::make_unique<Monitoring>(clock_, *instance_, globals(), *connections_)),
      shared_plans_(std::make_unique<SharedPlans>(memory_limits_.cache_bytes)),
      plan_advisor_(std::make_unique<plan::PlanAdvisor>()),
      program_cache_(std::make_unique<ProgramCache>(memory_limits_.cache_bytes,
                                                    variables_->table_name_case())),
      sha2_cache_(std::make_unique<protocol::Sha2Cache>()),
      accounts_(std::make_unique<Accounts>(clock_, random_, *instance_, globals(),
                                           monitoring_->counters())),
      virtual_tables_(MakeVirtualTables(variables_->table_name_case())),
      replica_(std::make_unique<Replica>(*this)),
      blue_green_(std::make_unique<BlueGreenSide>(*this)),
      main_(std::make_unique<MainLoop>()) {}

Server::~Server() {
  replica_->Shutdown();
  events_.reset();
  if (pool_ != nullptr) pool_->Stop();
  main_->idle_checks.clear();
  connections_->Clear();
  pool_.reset();
}

Status Server::Start() {
  started_ms_ = clock_.MonotonicMillis();
  RETURN_IF_ERROR(ApplyConfiguration());
  RETURN_IF_ERROR(state_->Open(cluster_, self_.id));
  ::mkdir(cluster_.TmpDir().c_str(), 0700);
  ASSIGN_OR_RETURN(keys_, protocol::KeyPair::LoadOrCreate(cluster_.ControlDir() + "-tls"));
  RETURN_IF_ERROR(OpenControlSocket());
  RETURN_IF_ERROR(OpenVolume());
  if (!instance_->backtrack_guard().Poll().in_progress) {
    // The instance must start even if the volume cannot be read yet. sixfoldd repeats this step.
    if (const Status followed = FollowEngineVersion(*this); !followed.ok())
      log::Warning("{}", MessageOf(followed));
    variables_->persisted().Load();
  }
  GlobalsChanged();
  if (writers_ != nullptr) RETURN_IF_ERROR(writers_->Start());
  StartWorkers();
  RETURN_IF_ERROR(OpenClientSockets());
  WatchTimersAndSignals();
  durable_calls_ = std::make_unique<DurableCallSender>(clock_, *instance_, *services_);
  events_ = std::make_unique<EventScheduler>(*this);
  replica_->StartSupervisor();
  state_->Publish(*instance_);
  state_->SetReady();
  log::Info("ready on {}", cluster_.MysqlSocket(self_.id));
  return OkStatus();
}

Status Server::ApplyConfiguration() {
  variables_->SetStartupValues(cluster_, self_.id);
  // This must happen before the value becomes the parameter's default.
  connections_->limit().ClampVariable();
  RETURN_IF_ERROR(
      variables_->parameters().Initialize({cluster_.parameters, self_.parameters, self_.az}));
  // This is the version of a new volume. An existing one overrides it.
  ApplyEngineVersion(cluster_.engine_version.value_or(kDefaultEngineVersion),
                     variables_->parameters());
  return OkStatus();
}

Status Server::OpenControlSocket() {
  main_->requests = std::make_unique<ControlRequests>(*this, main_->loop);
  ASSIGN_OR_RETURN(main_->control,
                   topology::ControlServer::Open(
                       main_->loop, cluster_.ControlSocket(self_.id),
                       [this](const std::string& request, topology::ControlReply reply) {
                         main_->requests->Serve(request, std::move(reply));
                       }));
  return OkStatus();
}

Status Server::OpenVolume() {
  RETURN_IF_ERROR(instance_->OpenReader());
  if (cluster_.engine_mode == EngineMode::kMultimaster)
    writers_ = std::make_unique<WriterGroup>(*instance_, *forwarding_, main_->loop);
  binlog_ = std::make_unique<BinlogSource>(clock_, *instance_, *variables_);
  instance_->transactions()->locks().OnDeadlock(
      [this](const txn::Deadlock& deadlock) { monitoring_->deadlock_log().Record(deadlock); });
  return OkStatus();
}

void Server::StartWorkers() {
  auto& page = state_->status_page().page();
  pool_ = std::make_unique<WorkerPool>(LoopCount(cluster_.settings),
                                       WorkerGauges{&page.worker_progress, &page.busy});
  capacity_ = std::make_unique<InstanceCapacity>(clock_, ResourcesOf(cluster_, self_),
                                                 memory_limits_, *pool_, page);
  for (size_t i = 0; i < pool_->loop_count(); ++i) {
    LoopSlot& slot = pool_->slot(i);
    main_->idle_checks.push_back(slot.events().Every(kIdleCheckUs, [this, &slot] {
      for (Connection* connection : connections_->ConnectionsOf(slot))
        connection->CheckIdle(clock_.MonotonicMillis());
    }));
  }
  pool_->Start();
}

Status Server::OpenClientSockets() {
  ClientAcceptor& acceptor = main_->acceptor.emplace(*this, main_->loop);
  RETURN_IF_ERROR(acceptor.ListenLocal(cluster_.MysqlSocket(self_.id)));
  RETURN_IF_ERROR(acceptor.ListenForForwarding(cluster_.ForwardingSocket(self_.id)));
  HandoffPort& handoffs = main_->handoffs.emplace(acceptor, main_->loop, state_->status_page());
  RETURN_IF_ERROR(handoffs.Listen(cluster_.HandoffSocket(self_.id)));
  main_->graceful_shutdown.emplace(clock_, *instance_, *state_, *connections_, *pool_, main_->loop,
                                   handoffs);
  if (cluster_.is_multi_host()) RETURN_IF_ERROR(acceptor.ListenForRelays(self_.port));
  return OkStatus();
}

void Server::WatchTimersAndSignals() {
  EventLoop& loop = main_->loop;
  main_->tick = loop.After(instance::TickPace::kBusyPeriodUs, [this] { Tick(); });
  main_->sampling = loop.Every(kSampleUs, [this] {
    monitoring_->load_samples().TakeSample();
    capacity_->Sample();
    binlog_->PurgeExpired();
  });
  main_->terminate = loop.OnSignal(SIGTERM, [this] { RequestStop(); });
  main_->interrupt = loop.OnSignal(SIGINT, [this] { RequestStop(); });
}

void Server::RunUntilStopped() {
  main_->loop.Run();
  log::Info("stopping");
  replica_->Shutdown();
  events_.reset();
  state_->SetStopping();
  connections_->KillAllClients();
  const uint64_t end_ms = clock_.MonotonicMillis() + kStopClientsMs;
  while (connections_->connection_count() > 0 && clock_.MonotonicMillis() < end_ms) {
    // Connections whose handoff was still pending return to their loops and are closed.
    main_->loop.RunPending();
    ::usleep(1'000);
  }
  if (connections_->connection_count() == 0) return;
  // A session cannot be destroyed while its commit is in flight, so exit without cleanup. Recovery
  // handles this like a crash.
  log::Warning("{} sessions did not end in time; exiting without waiting for them",
               connections_->connection_count());
  std::_Exit(exit_status());
}

int Server::exit_status() const { return restart_requested_ ? topology::kRestartExitStatus : 0; }

void Server::RequestStop() { StopGracefully({}); }

void Server::StopGracefully(std::function<void()> then) {
  main_->loop.Post([this, then = std::move(then)] {
    main_->graceful_shutdown->StopGracefully([this, then] {
      if (then) then();
      // Stop in the next iteration of the loop, so that the reply is sent first.
      main_->loop.Post([this] { main_->loop.Stop(); });
    });
  });
}

void Server::Tick() {
  state_->Publish(*instance_);
  if (writers_ != nullptr) state_->status_page().page().attached.store(writers_->attached());
  const uint64_t period_us = main_->tick_pace.NextPeriodUs(state_->status_page().page());
  main_->tick = main_->loop.After(period_us, [this] { Tick(); });
  WatchBacktracks();
  if (instance_->is_writer()) instance_->transactions()->ResolveUndecidedCommits();
  if (state_->fenced() || !instance_->fenced()) return;
  state_->SetFenced(instance_->Progress().epoch);
  connections_->KillAllClients();
}

/// Closes the clients when a backtrack begins, and ends the process once it has no part in the
/// backtrack any more. The next process starts with empty caches.
void Server::WatchBacktracks() {
  const auto seen = instance_->backtrack_guard().Poll();
  if (!seen.refuses_views() || restart_requested_) return;
  connections_->KillAllClients();
  if (!seen.changed || (seen.in_progress && instance_->is_writer())) return;
  log::Info("restarting, because a backtrack or seeding has {}",
            seen.in_progress ? "begun" : "ended");
  restart_requested_ = true;
  main_->loop.Stop();
}

void Server::GlobalsChanged() {
  connections_->limit().ClampVariable();
  monitoring_->ConfigureLogs(globals());
  variables_->UpdateReadOnlyScope();
  plan_advisor_->SetPinnedHints(globals().Get(vars::SixfoldPinnedHints()).text);
  binlog_->Configure(/*needs_column_names=*/blue_green_->is_member());
}

void Server::Resize(const std::string& size_class,
                    const std::optional<ServerlessConfig>& serverless) {
  ClusterConfig cluster = cluster_;
  cluster.serverless = serverless;
  const InstanceResources resources = ResourcesOf(cluster, {.size_class = size_class});
  if (resources == capacity_->resources()) return;
  capacity_->Resize(resources);
  VariableValue connections = globals().Get(vars::MaxConnections());
  connections.integer =
      static_cast<int64_t>(std::min(resources.max_connections, connections_->limit().ceiling()));
  variables_->parameters().ChangeDefault(vars::MaxConnections(), connections);
}

bool Server::refuses_changes(Session& session) {
  if (blue_green_->RefusesChanges(session)) return true;
  const ReadOnlyScope read_only = variables_->read_only_scope();
  if (read_only != ReadOnlyScope::kOrdinaryAccounts)
    return read_only == ReadOnlyScope::kAllAccounts;
  return session.security().bound_account() != nullptr && !accounts_->IsAdministrator(session);
}

GlobalVariables& Server::globals() { return variables_->globals(); }
HandoffPort& Server::handoffs() { return *main_->handoffs; }
GracefulShutdown& Server::graceful_shutdown() { return *main_->graceful_shutdown; }

}  // namespace sixfold::server
