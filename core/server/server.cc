#include "core/server/server.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <thread>

#include "core/base/disk/open_files.h"
#include "core/base/log.h"
#include "core/base/net/tcp_options.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/version.h"
#include "core/protocol/key_pair.h"
#include "core/protocol/output_buffer.h"
#include "core/protocol/reply.h"
#include "core/protocol/server_auth.h"
#include "core/server/admin/connection_limit.h"
#include "core/server/admin/control_requests.h"
#include "core/server/auth/accounts.h"
#include "core/server/handoff/departure.h"
#include "core/server/handoff/handoff_port.h"
#include "core/server/handoff/session_state.h"
#include "core/server/instance.h"
#include "core/server/logs/audit_log.h"
#include "core/server/logs/deadlock_log.h"
#include "core/server/logs/query_log.h"
#include "core/server/monitor/load_samples.h"
#include "core/server/monitor/past_statements.h"
#include "core/server/monitor/past_waits.h"
#include "core/server/monitor/statement_digests.h"
#include "core/server/monitor/status_counters.h"
#include "core/server/mysql/connection.h"
#include "core/server/mysql/relay_peers.h"
#include "core/server/programs/event_scheduler.h"
#include "core/server/programs/program_cache.h"
#include "core/server/session/session.h"
#include "core/server/session/shared_plans.h"
#include "core/server/system_tables/virtual_table_registry.h"
#include "core/server/variables/parameters.h"
#include "core/server/variables/persisted_variables.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"
#include "core/server/worker_pool.h"
#include "core/topology/control_socket.h"
#include "core/topology/handoff.h"
#include "core/topology/instance_status.h"
#include "core/topology/listeners.h"
#include "core/topology/unix_socket.h"
#include "core/txn/transaction_manager.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::server {
namespace {

constexpr uint64_t kTickUs = 10'000;
constexpr uint64_t kSampleUs = 1'000'000;  // of who is at work
constexpr uint64_t kIdleCheckUs = 1'000'000;
constexpr uint64_t kOpenReaderMs = 60'000;
constexpr uint64_t kStopClientsMs = 3'000;

size_t WorkerCount(const ClusterSettings& settings) {
  return settings.workers != 0 ? settings.workers
                               : std::max(1u, std::thread::hardware_concurrency());
}

/// Sends ER_CON_COUNT_ERROR in place of the greeting. The empty socket buffer has room for it.
void RefuseClient(UniqueFd socket) {
  Channel channel(std::move(socket), /*max_payload=*/0);
  const SqlError error = MakeError(ErrorCode::kConCountError);
  protocol::WriteError(&channel.out(), error.number(), error.sqlstate(), error.message());
  channel.Flush();
}

}  // namespace

struct Server::Sockets {
  EventLoop loop;  // accepts, control, ticks; home: the main thread
  UniqueFd local;
  UniqueFd relays;  // TCP, for the proxies of other hosts
  std::optional<RelayPeers> relay_peers;
  EventLoop::Watch local_watch;
  EventLoop::Watch relays_watch;
  std::optional<HandoffPort> handoffs;
  std::optional<Departure> departure;
  EventLoop::Watch tick;
  EventLoop::Watch sampling;
  EventLoop::Watch terminate;
  EventLoop::Watch interrupt;
  std::vector<EventLoop::Watch> idle_checks;
  std::unique_ptr<topology::ControlServer> control;
  std::unique_ptr<ControlRequests> requests;
  bool fenced = false;
  bool draining = false;
};

Server::Server(ClusterConfig cluster, InstanceConfig self)
    : cluster_(std::move(cluster)),
      self_(std::move(self)),
      memory_limits_(MemoryLimits::ForInstance(cluster_.settings.memory_bytes)),
      instance_(std::make_unique<Instance>(cluster_, self_, clock_)),
      globals_(std::make_unique<GlobalVariables>()),
      connection_limit_(std::make_unique<ConnectionLimit>(*globals_, OpenFileLimit(),
                                                          WorkerCount(cluster_.settings))),
      persisted_(std::make_unique<PersistedVariables>(*this)),
      parameters_(std::make_unique<Parameters>(
          *globals_, [this](std::string_view name) { return persisted_->Held(name); })),
      counters_(std::make_unique<StatusCounters>()),
      statement_digests_(std::make_unique<StatementDigests>()),
      past_statements_(std::make_unique<PastStatements>()),
      past_waits_(std::make_unique<PastWaits>()),
      deadlock_log_(std::make_unique<DeadlockLog>(*this)),
      query_log_(std::make_unique<QueryLog>(
          clock_, self_.id, cluster_.LogDir(),
          fmt::format(
              "sixfold-compute {}, Version: {}. started with:\nTcp port: 0  Unix socket: {}",
              self_.id, kServerVersion, cluster_.MysqlSocket(self_.id)))),
      audit_log_(std::make_unique<AuditLog>(
          clock_, self_.id, fmt::format("{}/{}-audit.log", cluster_.LogDir(), self_.id))),
      load_samples_(std::make_unique<LoadSamples>(*this)),
      shared_plans_(std::make_unique<SharedPlans>(memory_limits_.cache_bytes)),
      program_cache_(std::make_unique<ProgramCache>(memory_limits_.cache_bytes)),
      sha2_cache_(std::make_unique<protocol::Sha2Cache>()),
      accounts_(std::make_unique<Accounts>(*this)),
      virtual_tables_(MakeVirtualTables(*this)),
      sockets_(std::make_unique<Sockets>()) {}

std::atomic<uint64_t>* Server::worker_progress() {
  return status_ == nullptr ? nullptr : &status_->page().worker_progress;
}

Server::~Server() {
  events_.reset();
  if (pool_ != nullptr) pool_->Stop();
  sockets_->idle_checks.clear();
  {
    std::lock_guard lock(connections_mutex_);
    connections_.clear();
  }
  pool_.reset();
}

Status Server::Start() {
  started_ms_ = clock_.MonotonicMillis();
  char host[256] = "localhost";
  ::gethostname(host, sizeof(host) - 1);
  globals_->SetText("hostname", host);
  globals_->SetText("aurora_server_id", self_.id);
  globals_->SetText("datadir", cluster_.data_dir + "/");
  globals_->SetText("tmpdir", cluster_.TmpDir());
  std::string files = cluster_.settings.secure_file_priv;  // for OUTFILE and its like
  if (files.empty()) files = cluster_.data_dir + "/files";
  if (!files.ends_with('/')) files += '/';
  ::mkdir(files.c_str(), 0700);
  globals_->SetText("secure_file_priv", files);
  globals_->SetText("general_log_file",
                    fmt::format("{}/{}-general.log", cluster_.LogDir(), self_.id));
  globals_->SetText("slow_query_log_file",
                    fmt::format("{}/{}-slow.log", cluster_.LogDir(), self_.id));
  globals_->SetText("socket", cluster_.MysqlSocket(self_.id));
  globals_->SetText("max_connections", fmt::format("{}", cluster_.settings.max_connections));
  connection_limit_->ClampVariable();  // before it becomes the parameter's default
  globals_->SetText("open_files_limit", fmt::format("{}", OpenFileLimit()));
  RETURN_IF_ERROR(
      parameters_->Begin({self_.size_class, cluster_.parameters, self_.parameters, self_.az}));

  ASSIGN_OR_RETURN(
      status_, topology::InstanceStatusWriter::Create(cluster_.StatusPage(self_.id), self_.id,
                                                      "unix:" + cluster_.MysqlSocket(self_.id)));
  ::mkdir(cluster_.TmpDir().c_str(), 0700);
  ASSIGN_OR_RETURN(keys_, protocol::KeyPair::LoadOrCreate(cluster_.ControlDir() + "-tls"));

  sockets_->requests = std::make_unique<ControlRequests>(*this, sockets_->loop);
  ASSIGN_OR_RETURN(sockets_->control,
                   topology::ControlServer::Open(
                       sockets_->loop, cluster_.ControlSocket(self_.id),
                       [this](const std::string& request, topology::ControlReply reply) {
                         sockets_->requests->Serve(request, std::move(reply));
                       }));
  RETURN_IF_ERROR(instance_->OpenReader(kOpenReaderMs));
  instance_->transactions()->locks().OnDeadlock(
      [this](const txn::Deadlock& deadlock) { deadlock_log_->Note(deadlock); });
  persisted_->Load();
  GlobalsChanged();

  const size_t workers = WorkerCount(cluster_.settings);
  pool_ = std::make_unique<WorkerPool>(
      workers, WorkerGauges{&status_->page().worker_progress, &status_->page().busy});
  for (size_t i = 0; i < pool_->loop_count(); ++i) {
    LoopSlot& slot = pool_->slot(i);
    sockets_->idle_checks.push_back(slot.events().Every(kIdleCheckUs, [this, &slot] {
      for (Connection* connection : ConnectionsOf(slot))
        connection->CheckIdle(clock_.MonotonicMillis());
    }));
  }
  pool_->Start();

  ASSIGN_OR_RETURN(sockets_->local,
                   topology::ListenUnix(cluster_.MysqlSocket(self_.id), SOCK_STREAM));
  sockets_->handoffs.emplace(*this, sockets_->loop, *status_);
  RETURN_IF_ERROR(sockets_->handoffs->Listen(cluster_.HandoffSocket(self_.id)));
  sockets_->departure.emplace(*this, sockets_->loop, *sockets_->handoffs);
  if (cluster_.several_hosts()) RETURN_IF_ERROR(ListenForRelays());
  EventLoop& loop = sockets_->loop;
  sockets_->local_watch =
      loop.WatchFd(sockets_->local.get(), EventLoop::kRead, [this](unsigned) { AcceptLocal(); });
  sockets_->tick = loop.Every(kTickUs, [this] { Tick(); });
  sockets_->sampling = loop.Every(kSampleUs, [this] { load_samples_->Take(); });
  sockets_->terminate = loop.OnSignal(SIGTERM, [this] { RequestStop(); });
  sockets_->interrupt = loop.OnSignal(SIGINT, [this] { RequestStop(); });
  events_ = std::make_unique<EventScheduler>(*this);
  PublishStatus();
  status_->SetState(topology::InstanceState::kReady);
  log::Info("ready on {}", cluster_.MysqlSocket(self_.id));
  return OkStatus();
}

void Server::RunUntilStopped() {
  sockets_->loop.Run();
  log::Info("stopping");
  events_.reset();
  status_->SetState(topology::InstanceState::kDraining);
  CloseAllClients();
  const uint64_t end_ms = clock_.MonotonicMillis() + kStopClientsMs;
  while (connection_count() > 0 && clock_.MonotonicMillis() < end_ms) {
    sockets_->loop.RunPending();  // a client that was just to be given back stays, to be closed
    ::usleep(1'000);
  }
  if (connection_count() == 0) return;
  // A commit that is still undecided holds its session: the process ends around it, as in a crash.
  log::Warning("{} sessions did not end: leaving them", connection_count());
  std::_Exit(0);
}

void Server::GlobalsChanged() {
  connection_limit_->ClampVariable();
  query_log_->Configure(*globals_);
  audit_log_->Configure(*globals_);
  const bool everybody = globals_->Get(vars::SuperReadOnly()).integer != 0;
  const bool ordinary = globals_->Get(vars::ReadOnly()).integer != 0;
  read_only_.store(everybody  ? ReadOnly::kEverybody
                   : ordinary ? ReadOnly::kOrdinaryAccounts
                              : ReadOnly::kNobody);
}

bool Server::refuses_changes(Session& session) {
  const ReadOnly read_only = read_only_.load(std::memory_order_relaxed);
  if (read_only != ReadOnly::kOrdinaryAccounts) return read_only == ReadOnly::kEverybody;
  return session.bound_account != nullptr && !IsAdministrator(session);
}

bool Server::IsAdministrator(Session& session) {
  return accounts_->HasGlobal(session, catalog::Privilege::kSuper) ||
         accounts_->HasDynamic(session, "CONNECTION_ADMIN");
}

void Server::RequestStop() { Leave({}); }

void Server::Leave(std::function<void()> then) {
  sockets_->loop.Post([this, then = std::move(then)] {
    sockets_->departure->Leave([this, then] {
      if (then) then();
      // After the reply had a turn of the loop to leave.
      sockets_->loop.Post([this] { sockets_->loop.Stop(); });
    });
  });
}

void Server::BeginLeaving() {
  SetDraining(true);
  leaving_.store(true, std::memory_order_relaxed);
}

HandoffPort& Server::handoffs() { return *sockets_->handoffs; }
Departure& Server::departure() { return *sockets_->departure; }

void Server::SetDraining(bool draining) {
  if (sockets_->fenced || leaving() || sockets_->draining == draining) return;
  sockets_->draining = draining;
  log::Info("{}", draining ? "taking no new clients" : "taking new clients again");
  status_->SetState(draining ? topology::InstanceState::kDraining
                             : topology::InstanceState::kReady);
}

void Server::Tick() {
  PublishStatus();
  if (instance_->is_writer()) instance_->transactions()->SettleUndecided();
  if (sockets_->fenced || !instance_->fenced()) return;
  sockets_->fenced = true;
  log::Warning("fenced by epoch {}: closing every client", instance_->Progress().epoch);
  status_->SetState(topology::InstanceState::kFenced);
  CloseAllClients();
}

void Server::PublishStatus() {
  const storage::VolumeProgress progress = instance_->Progress();
  auto& page = status_->page();
  status_->SetRole(instance_->is_writer() ? topology::InstanceRole::kWriter
                                          : topology::InstanceRole::kReader);
  page.epoch.store(progress.epoch.value());
  page.replica_lag_us.store(instance_->is_writer() ? 0 : instance_->LagMicros());
  page.durable_lsn.store(progress.durable.value());
  page.applied_lsn.store(progress.applied.value());
  page.updated_ns.store(clock_.MonotonicNanos());
}

// ---- clients ----

namespace {

/// Call after accept4() has failed. An empty backlog is not an error.
void CountAcceptError(StatusCounters& counters) {
  if (errno != EAGAIN && errno != EINTR) StatusCounters::Add(counters.accept_errors);
}

}  // namespace

void Server::AcceptLocal() {
  for (;;) {
    UniqueFd socket(
        ::accept4(sockets_->local.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) return CountAcceptError(*counters_);
    ClientOrigin origin;
    origin.address = "localhost";
    origin.local_socket = true;
    origin.accepts_proxy = true;
    Adopt(std::move(socket), std::move(origin));
  }
}

Status Server::ListenForRelays() {
  EndpointConfig address;
  address.name = self_.id;
  address.listen.host = cluster_.FindHost(cluster_.this_host)->address;
  address.listen.port = self_.port;
  ASSIGN_OR_RETURN(sockets_->relays, topology::OpenListener(address));
  sockets_->relay_peers.emplace(cluster_);
  sockets_->relays_watch = sockets_->loop.WatchFd(sockets_->relays.get(), EventLoop::kRead,
                                                  [this](unsigned) { AcceptRelays(); });
  return OkStatus();
}

void Server::AcceptRelays() {
  for (;;) {
    sockaddr_storage peer{};
    socklen_t length = sizeof(peer);
    UniqueFd socket(::accept4(sockets_->relays.get(), reinterpret_cast<sockaddr*>(&peer), &length,
                              SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) return CountAcceptError(*counters_);
    if (!sockets_->relay_peers->Contains(peer)) {
      StatusCounters::Add(counters_->peer_address_errors);
      continue;  // closes it
    }
    SetTcpPeerOptions(socket.get());
    ClientOrigin origin;
    origin.accepts_proxy = true;
    Adopt(std::move(socket), std::move(origin));
  }
}

topology::HandoffVerdict Server::Judge(const topology::Handoff& handoff) const {
  if (sockets_->fenced || sockets_->draining || (handoff.expects_writer && !instance_->is_writer()))
    return topology::HandoffVerdict::kNotReady;
  if (!handoff.client.valid()) return topology::HandoffVerdict::kBadMessage;
  if (!connection_limit_->AcceptsClient(connection_count())) {
    StatusCounters::Add(counters_->max_connections_errors);
    return topology::HandoffVerdict::kTooMany;
  }
  return topology::HandoffVerdict::kAccepted;
}

uint64_t Server::login_timeout_ms() const {
  return 1'000 * static_cast<uint64_t>(globals_->Get(vars::ConnectTimeout()).integer);
}

void Server::Adopt(UniqueFd socket, ClientOrigin origin) {
  if (origin.endpoint.empty()) origin.endpoint_index = status_->BeginSession("");
  if (!connection_limit_->AcceptsClient(connection_count())) {
    StatusCounters::Add(counters_->max_connections_errors);
    status_->EndSession(origin.endpoint_index);
    return RefuseClient(std::move(socket));
  }
  EvictOldestLogin();
  Connection& connection = AddConnection(std::move(socket), std::move(origin), 0);
  connection.slot().events().Post([&connection] { connection.Start(); });
}

/// Makes room for one more handshake if all login slots are taken.
void Server::EvictOldestLogin() {
  const uint64_t threshold = connection_limit_->eviction_threshold();
  std::lock_guard lock(connections_mutex_);
  if (connections_.size() < threshold) return;
  Connection* victim = nullptr;
  const auto rank = [](const Connection& one) { return std::pair(one.has_responded(), one.id()); };
  uint64_t staying = 0;
  for (const auto& [id, connection] : connections_) {
    if (connection->evicted()) continue;
    ++staying;
    if (connection->logged_in() || connection->origin().has_session) continue;
    if (victim == nullptr || rank(*connection) < rank(*victim)) victim = connection.get();
  }
  if (victim == nullptr || staying < threshold) return;
  victim->set_evicted();
  victim->slot().events().Post([this, id = victim->id()] {
    std::unique_lock lookup(connections_mutex_);
    const auto found = connections_.find(id.value());
    if (found == connections_.end()) return;
    Connection& connection = *found->second;  // only this loop destroys it
    lookup.unlock();
    connection.FinishEviction();
  });
}

void Server::AdoptSession(UniqueFd socket, ClientOrigin origin, SessionState state,
                          std::function<void(Connection&, topology::HandoffVerdict)> done) {
  Connection& connection = AddConnection(std::move(socket), std::move(origin), state.connection_id);
  // Shared only because a posted function is copied.
  auto whole = std::make_shared<SessionState>(std::move(state));
  connection.slot().events().Post([&connection, whole, done = std::move(done)] {
    connection.Resume(std::make_unique<SessionState>(std::move(*whole)), done);
  });
}

Connection& Server::AddConnection(UniqueFd socket, ClientOrigin origin, uint64_t wanted_id) {
  StatusCounters::Add(counters_->connections);
  ::fcntl(socket.get(), F_SETFL, ::fcntl(socket.get(), F_GETFL) | O_NONBLOCK);
  LoopSlot& slot = pool_->LeastLoaded();
  std::lock_guard lock(connections_mutex_);
  const ConnectionId id = FreeConnectionId(wanted_id);
  auto owned = std::make_unique<Connection>(*this, slot, id, std::move(socket), std::move(origin));
  Connection& connection = *owned;
  connections_.emplace(id.value(), std::move(owned));
  const uint64_t now = connections_.size();
  if (now > counters_->max_used_connections.load()) counters_->max_used_connections.store(now);
  return connection;
}

/// A session keeps the number it had elsewhere, unless this process may have given it to another.
ConnectionId Server::FreeConnectionId(uint64_t wanted) {
  if (wanted >= next_connection_ && wanted <= UINT32_MAX && !connections_.contains(wanted))
    return ConnectionId(wanted);
  while (connections_.contains(next_connection_)) ++next_connection_;
  return ConnectionId(next_connection_++);
}

ConnectionId Server::NewConnectionId() {
  std::lock_guard lock(connections_mutex_);
  return FreeConnectionId(0);
}

void Server::Forget(Connection& connection) {
  status_->EndSession(connection.origin().endpoint_index);
  // After the callback that got here: its Watch is part of what is destroyed.
  connection.slot().events().Post([this, id = connection.id()] {
    std::unique_ptr<Connection> gone;
    std::lock_guard lock(connections_mutex_);
    const auto found = connections_.find(id.value());
    if (found == connections_.end()) return;
    gone = std::move(found->second);
    connections_.erase(found);
  });
}

void Server::CloseAllClients() {
  ForEachConnection([](Connection& connection) { connection.Kill(KillKind::kConnection); });
}

bool Server::HasConnection(ConnectionId id) const {
  std::lock_guard lock(connections_mutex_);
  return connections_.contains(id.value());
}

bool Server::Kill(ConnectionId id, KillKind kind) {
  bool found = false;
  ForEachConnectionOrEvent([&](Connection& connection) {
    if (connection.id() != id) return;
    connection.Kill(kind);
    found = true;
  });
  return found;
}

void Server::RegisterEvent(Connection& connection) {
  std::lock_guard lock(connections_mutex_);
  event_connections_.push_back(&connection);
}

void Server::UnregisterEvent(Connection& connection) {
  std::lock_guard lock(connections_mutex_);
  std::erase(event_connections_, &connection);
}

void Server::ForEachConnectionOrEvent(const std::function<void(Connection&)>& visit) {
  std::lock_guard lock(connections_mutex_);
  for (auto& [id, connection] : connections_) visit(*connection);
  for (Connection* connection : event_connections_) visit(*connection);
}

void Server::ForEachConnection(const std::function<void(Connection&)>& visit) {
  std::lock_guard lock(connections_mutex_);
  for (auto& [id, connection] : connections_) visit(*connection);
}

std::vector<Connection*> Server::ConnectionsOf(const LoopSlot& slot) {
  std::vector<Connection*> here;
  ForEachConnection([&](Connection& connection) {
    if (&connection.slot() == &slot) here.push_back(&connection);
  });
  return here;
}

void Server::VisitConnections(void (Connection::*visit)()) {
  for (size_t i = 0; i < pool_->loop_count(); ++i) {
    LoopSlot& slot = pool_->slot(i);
    slot.events().Post([this, &slot, visit] {
      for (Connection* connection : ConnectionsOf(slot)) (connection->*visit)();
    });
  }
}

size_t Server::connection_count() const {
  std::lock_guard lock(connections_mutex_);
  return connections_.size();
}

bool Server::globals_flag(std::string_view name) const {
  return globals_->Get(FindVariable(name)).integer != 0;
}

void Server::CountAbortedConnect() { StatusCounters::Add(counters_->aborted_connects); }

}  // namespace sixfold::server
