#include "core/server/replication/replica/replica.h"

#include "core/base/log.h"
#include "core/cluster/topology/data_dir_identity.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/replication/replica/applier.h"
#include "core/server/replication/replica/gtid_state.h"
#include "core/server/replication/replica/receiver.h"
#include "core/server/server.h"
#include "storage/backtrack/backtrack_record.h"

namespace sixfold::server {
namespace {

constexpr size_t kReplicaQueueBytes = 48 << 20;
constexpr uint64_t kReplicaSupervisionMs = 500;
constexpr uint64_t kUnlimitedReplicaWaitMs = uint64_t{1} << 50;

/// Applies the options of CHANGE REPLICATION SOURCE TO. As in MySQL, naming a host or a port means
/// a new source, whose log is read from its start unless a position is given.
void ApplySourceOptions(const replication::ReplicaOptions& options,
                        replication::SourceSettings* source, binlog::SourcePosition* position) {
  std::optional<std::string> file;
  std::optional<uint64_t> offset;
  for (const auto& [name, value] : options) {
    if (name == "SOURCE_HOST" || name == "SOURCE_PORT") *position = {};
    if (name == "SOURCE_HOST" || name == "SOURCE_PORT") source->production_socket.clear();
    if (name == "SOURCE_LOG_FILE") {
      file = value;
    } else if (name == "SOURCE_LOG_POS") {
      offset = replication::ParseReplicaNumber(name, value, UINT32_MAX);
    } else {
      source->Set(name, value);
    }
  }
  if ((file || offset) && source->auto_position != 0)
    throw MakeError(ErrorCode::kBadReplicaAutoPosition);
  if (file) *position = {.file = *file};
  if (offset) position->offset = std::max(*offset, binlog::kFirstEventPosition);
}

/// Returns a value for ReplicaConfiguration::timeline. A backtrack does not rewind its own history.
std::string CurrentTimeline(Instance& instance) {
  const auto view = instance.transactions()->catalog().OpenFreshView();
  const auto history = storage::ReadBacktrackHistory(*view);
  if (!history.ok()) txn::ThrowStorageError(history.status());
  return fmt::format("{}/{}", instance.WriterVolume().ToString(), history->count);
}

}  // namespace

Replica::Replica(Server& server) : server_(server), queue_(kReplicaQueueBytes) {
  ComputeGtidVariables(server.instance(), server.globals());
}

Replica::~Replica() { Shutdown(); }

txn::TransactionManager& Replica::transactions() const {
  return *server_.instance().transactions();
}

bool Replica::IsWriter() const {
  const Instance& instance = server_.instance();
  return instance.is_writer() && transactions().is_writer() && !instance.fenced() &&
         !instance.backtracking() && !shutdown_.raised();
}

// ---- the threads ----

void Replica::StartSupervisor() {
  supervisor_ = BackgroundThread([this] {
    while (shutdown_.Sleep(kReplicaSupervisionMs)) Supervise();
  });
}

void Replica::Shutdown() {
  shutdown_.Raise();
  supervisor_.Join();
  MutexLock lock(mutex_);
  StopThreads({});
}

void Replica::Supervise() {
  MutexLock lock(mutex_);
  if (!IsWriter()) {
    resumed_ = false;
    return StopThreads({});
  }
  try {
    Resume();
  } catch (const SqlError& error) {
    // Any error is logged once, and the next round tries again.
    if (!std::exchange(resume_has_failed_, true))
      log::Warning("cannot check whether replication must resume: {}", error.message());
  }
}

void Replica::Reassign(const replication::SourceSettings* source,
                       const ReplicaStore::Body& change) {
  MutexLock lock(mutex_);
  StopThreads({});
  resumed_ = false;
  has_started_ = true;
  Update([&](ReplicaStore& store, ReplicaConfiguration& configuration) {
    configuration = {.source = source != nullptr ? *source : replication::SourceSettings(),
                     .receiver_started = source != nullptr,
                     .applier_started = source != nullptr,
                     .timeline = configuration.timeline};
    store.SetPosition({});
    store.SetUnfinishedAttempts(0);
    change(store);
  });
  status_.Update([](ReplicaStatus& status) { status = {}; });
}

void Replica::Resume() {
  if (applier_ != nullptr && applier_->lost_position()) StopThreads({});
  if (resumed_) return;
  StopThreads({});
  ReplicaConfiguration stored;
  ReplicaStore::Read(transactions(), [&](ReplicaStore& store) { stored = store.Configuration(); });
  const bool was_started = stored.receiver_started || stored.applier_started;
  if (was_started && stored.timeline != CurrentTimeline(server_.instance())) {
    log::Warning(
        "replication from {}:{} does not resume after a restore, a clone or a backtrack; "
        "run START REPLICA to continue it",
        stored.source.host, stored.source.port);
  } else if (was_started && (has_started_ || context_.Variable("skip_replica_start") == 0)) {
    StartThreads({stored.receiver_started, stored.applier_started});
  }
  resumed_ = true;
}

void Replica::StartThreads(ReplicaThreads threads) {
  ReplicaConfiguration configuration;
  ApplierProgress progress;
  // The lock makes this wait for a commit of the applier whose outcome was unknown.
  ReplicaStore::Update(transactions(), [&](ReplicaStore& store) {
    configuration = store.Configuration();
    progress.position = store.Position();
    progress.applied = store.AppliedGtids();
  });
  progress.executed = GtidState::Read(transactions()).executed;
  if (!configuration.source.is_production())
    progress.events_to_skip = context_.Variable("sql_replica_skip_counter");
  if (!std::exchange(queue_is_valid_, true)) queue_.Reset(progress.position);
  if (configuration.source.is_production())
    configuration.source.production_socket.insert(
        0, topology::DeploymentDataDir(server_.instance().cluster()));
  if (threads.receiver && receiver_ == nullptr)
    receiver_ = std::make_unique<Receiver>(context_, configuration.source);
  if (threads.applier && applier_ == nullptr)
    applier_ = std::make_unique<Applier>(context_, std::move(configuration), std::move(progress));
}

void Replica::StopThreads(ReplicaThreads threads) {
  if (threads.applier && applier_ != nullptr) {
    applier_->Stop();
    // The queue is useless then, so the receiver stops too, until Resume() starts over.
    if (applier_->lost_position()) {
      resumed_ = false;
      threads.receiver = true;
    }
    applier_.reset();
  }
  if (threads.receiver) receiver_.reset();
  if (threads.receiver && threads.applier) DiscardQueue();
}

void Replica::DiscardQueue() {
  if (std::exchange(queue_is_valid_, false)) queue_.Reset({});
}

// ---- statements ----

void Replica::BeginStatement() {
  if (!IsWriter()) throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  const ReplicaStatus status = status_.Get();
  if (!status.receiver.running) StopThreads({.receiver = true, .applier = false});
  if (!status.applier.running) StopThreads({.receiver = false, .applier = true});
  Resume();
}

void Replica::RequireNoBlueGreenDeployment(std::string_view action) const {
  if (!server_.blue_green().is_member()) return;
  throw SqlError(ErrorCode::kOptionPreventsStatement, "HY000",
                 fmt::format("This cluster is in a blue/green deployment, so it cannot {}. A "
                             "switchover could then lose transactions",
                             action));
}

void Replica::RequireStopped(ReplicaThreads threads) const {
  if (threads.receiver && (receiver_ != nullptr || applier_ != nullptr))
    throw MakeError(ErrorCode::kReplicaChannelMustStop, "");
  if (applier_ != nullptr) throw MakeError(ErrorCode::kReplicaChannelSqlThreadMustStop, "");
}

void Replica::Update(const Change& change) {
  const std::string timeline = CurrentTimeline(server_.instance());
  ReplicaStore::Update(transactions(), [&](ReplicaStore& store) {
    ReplicaConfiguration configuration = store.Configuration();
    if (std::exchange(configuration.timeline, timeline) != timeline)
      configuration.receiver_started = configuration.applier_started = false;
    change(store, configuration);
    store.SetConfiguration(configuration);
  });
}

void Replica::ChangeSource(const replication::ReplicaOptions& options) {
  MutexLock lock(mutex_);
  BeginStatement();
  RequireNoBlueGreenDeployment("change its source");
  RequireStopped({});
  DiscardQueue();
  Update([&](ReplicaStore& store, ReplicaConfiguration& configuration) {
    binlog::SourcePosition position = store.Position();
    ApplySourceOptions(options, &configuration.source, &position);
    store.SetPosition(position);
    configuration.receiver_started = configuration.applier_started = false;
    configuration.until.clear();
  });
}

void Replica::ChangeFilter(const FilterRules& rules) {
  MutexLock lock(mutex_);
  BeginStatement();
  RequireNoBlueGreenDeployment("filter its replication");
  RequireStopped({.receiver = false});
  Update([&](ReplicaStore&, ReplicaConfiguration& configuration) {
    for (const auto& [name, items] : rules) configuration.filter.Set(name, items);
  });
}

bool Replica::Start(ReplicaThreads threads, const replication::ReplicaOptions& until) {
  UntilCondition::Parse(until);
  MutexLock lock(mutex_);
  BeginStatement();
  if (context_.Variable("sql_replica_skip_counter") != 0)
    RequireNoBlueGreenDeployment("start replication until sql_replica_skip_counter is set to 0");
  if (!until.empty()) RequireStopped({.receiver = false});
  threads = {threads.receiver && receiver_ == nullptr, threads.applier && applier_ == nullptr};
  if (!threads.receiver && !threads.applier) return false;
  Update([&](ReplicaStore& store, ReplicaConfiguration& configuration) {
    if (configuration.source.host.empty()) throw MakeError(ErrorCode::kBadReplica);
    if (threads.applier) store.SetUnfinishedAttempts(0);
    configuration.receiver_started |= threads.receiver;
    configuration.applier_started |= threads.applier;
    if (threads.applier) configuration.until = until;
  });
  has_started_ = true;
  StartThreads(threads);
  return true;
}

bool Replica::Stop(ReplicaThreads threads) {
  MutexLock lock(mutex_);
  BeginStatement();
  const bool ran =
      (threads.receiver && receiver_ != nullptr) || (threads.applier && applier_ != nullptr);
  StopThreads(threads);
  Update([&](ReplicaStore&, ReplicaConfiguration& configuration) {
    configuration.receiver_started &= !threads.receiver;
    configuration.applier_started &= !threads.applier;
  });
  return ran;
}

void Replica::Reset(bool all) {
  MutexLock lock(mutex_);
  BeginStatement();
  RequireNoBlueGreenDeployment("reset its replication");
  RequireStopped({});
  DiscardQueue();
  Update([&](ReplicaStore& store, ReplicaConfiguration& configuration) {
    store.SetPosition({});
    if (all) configuration = {};
    configuration.receiver_started = configuration.applier_started = false;
    configuration.until.clear();
  });
  status_.Update([](ReplicaStatus& status) {
    status = {.received_bytes = status.received_bytes, .counts = status.counts};
  });
}

void Replica::SetGtidPurged(std::string_view text) {
  MutexLock lock(mutex_);
  BeginStatement();
  RequireNoBlueGreenDeployment("change gtid_purged");
  RequireStopped({.receiver = false});
  ReplicaStore::Update(transactions(), [&](ReplicaStore& store) {
    binlog::GtidSet gtids = GtidsAddedToPurged(text, GtidState::Read(transactions()));
    if (gtids.HasTags()) context_.RequireTaggedGtids();
    gtids.Add(store.AppliedGtids());
    store.SetAppliedGtids(gtids);
  });
}

void Replica::ResetGtids() {
  MutexLock lock(mutex_);
  BeginStatement();
  RequireStopped({});
  if (GtidState::Read(transactions()).binlog_enabled)
    throw MakeError(ErrorCode::kNotSupportedYet, "RESET MASTER while the binary log is on");
  DiscardQueue();
  ReplicaStore::Update(transactions(), [](ReplicaStore& store) {
    store.SetAppliedGtids({});
    store.RemoveAllPrepared();
  });
  transactions().binlog().ForgetClosedLog();
}

// ---- reports and waits ----

std::optional<ReplicaReport> Replica::Report() {
  if (!IsWriter()) return std::nullopt;
  // The position is read last, so that it is never older than the lag or an error.
  ReplicaReport report{
      .queue = queue_.Summarize(), .status = status_.Get(), .seconds_behind = SecondsBehind()};
  ReplicaStore::Read(transactions(), [&](ReplicaStore& store) {
    report.configuration = store.Configuration();
    report.applied = store.Position();
  });
  if (report.configuration.source.host.empty()) return std::nullopt;
  if (report.queue.bytes == 0) report.queue.received = report.applied;
  return report;
}

std::optional<uint64_t> Replica::SecondsBehind() const {
  const ReplicaStatus status = status_.Get();
  if (!status.applier.running) return std::nullopt;
  const uint32_t oldest = queue_.Summarize().oldest_timestamp;
  if (oldest == 0) return status.connected ? std::optional<uint64_t>(0) : std::nullopt;
  const int64_t source_now_s = server_.clock().WallMicros() / 1'000'000 - status.clock_difference_s;
  return std::max<int64_t>(source_now_s - oldest, 0);
}

bool Replica::WaitForGtids(plan::SessionContext& session, std::string_view gtids,
                           uint64_t timeout_ms) {
  bool has_source = false;
  ReplicaStore::Read(transactions(), [&](ReplicaStore& store) {
    has_source = !store.Configuration().source.host.empty();
  });
  if (!has_source && context_.Variable("gtid_mode") == 0)
    throw MakeError(ErrorCode::kGtidModeOff, "use WAIT_FOR_EXECUTED_GTID_SET");
  const std::optional<binlog::GtidSet> wanted = binlog::GtidSet::Parse(gtids);
  if (!wanted) throw MakeError(ErrorCode::kMalformedGtidSetSpecification, gtids);
  return session.WaitFor([&] { return GtidState::Read(transactions()).executed.Contains(*wanted); },
                         timeout_ms == 0 ? kUnlimitedReplicaWaitMs : timeout_ms, /*sleeps=*/true);
}

std::optional<int64_t> Replica::WaitForPosition(plan::SessionContext& session,
                                                std::string_view file, uint64_t offset,
                                                uint64_t timeout_ms) {
  const ReplicaStatus start = status_.Get();
  if (!start.applier.running || file.empty()) return std::nullopt;
  bool reached = false;
  const auto ends_wait = [&] {
    const bool runs = status_.Get().applier.running;
    ReplicaStore::Read(transactions(), [&](ReplicaStore& store) {
      reached = store.Position().Reaches({std::string(file), offset});
    });
    return reached || !runs;
  };
  if (!session.WaitFor(ends_wait, timeout_ms == 0 ? kUnlimitedReplicaWaitMs : timeout_ms, true))
    return -1;
  if (!reached) return std::nullopt;
  return static_cast<int64_t>(status_.Get().counts.transactions - start.counts.transactions);
}

}  // namespace sixfold::server
