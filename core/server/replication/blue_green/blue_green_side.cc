#include "core/server/replication/blue_green/blue_green_side.h"

#include "core/base/log.h"
#include "core/cluster/config/feature_conflicts.h"
#include "core/cluster/release/feature_level.h"
#include "core/engine/txn/binlog/binary_log.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/xa/prepared_transactions.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/replication/blue_green/role_changes.h"
#include "core/server/replication/blue_green/standby_schema.h"
#include "core/server/replication/replica/gtid_state.h"
#include "core/server/replication/replica/replica.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/server_variables.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

/// A pause lasts at most this long. Commits then run for twice as long before the next one.
constexpr uint64_t kMaxCommitPauseMs = 2'000;
constexpr uint64_t kPauseRetryAfterXaMs = 100;
constexpr char kPreparedXaText[] =
    "XA transactions are prepared; commit or roll back those that XA RECOVER lists";

/// Is the record `blue_green` (docs/internals/formats/replica.md).
struct StoredRoles {
  messages::BlueGreenRoles roles;
  std::string written_by;  // The UUID of a volume.
};
JSON_STRUCT(StoredRoles) { JSON_REQUIRED(roles, written_by); }

StoredRoles ParseStoredRoles(const std::optional<std::string>& record) {
  const auto stored = record
                          ? ParseStruct<StoredRoles>(*record, "the record of the blue/green roles")
                          : StoredRoles();
  if (!stored.ok()) throw MakeError(ErrorCode::kReplicaFatalError, MessageOf(stored.status()));
  return *stored;
}

StoredRoles ReadStoredRoles(ReplicaStore& store) {
  return ParseStoredRoles(store.BlueGreenRoles());
}

/// A clone or a restored copy of either cluster has another volume, and so is independent.
BlueGreenRole RoleOfVolume(const messages::BlueGreenRoles& roles, const Uuid& uuid) {
  const std::string volume = uuid.ToString();
  if (roles.deployment.empty()) return BlueGreenRole::kIndependent;
  if (volume == roles.production.volume) return BlueGreenRole::kProduction;
  if (volume != roles.standby.volume) return BlueGreenRole::kIndependent;
  return roles.is_moving ? BlueGreenRole::kRetiring : BlueGreenRole::kStandby;
}

ChangeKind KindOfChange(Session& session) {
  const BoundAccount* const account = session.security().bound_account();
  if (account != nullptr && account->internal) return ChangeKind::kReplicated;
  if (session.statement().alters_standby()) return ChangeKind::kStandbySchema;
  return session.binlog().enabled ? ChangeKind::kLogged : ChangeKind::kUnlogged;
}

binlog::GtidSet PeerGtidsOf(const messages::BlueGreenCommand& command) {
  const std::optional<binlog::GtidSet> gtids = binlog::GtidSet::Parse(command.peer_gtids);
  if (!gtids) throw MakeError(ErrorCode::kMalformedGtidSetSpecification, command.peer_gtids);
  return *gtids;
}

binlog::GtidSet ExecutedGtidsOf(Server& server) {
  return GtidState::Read(*server.instance().transactions()).executed;
}

}  // namespace

BlueGreenSide::BlueGreenSide(Server& server) : server_(server), gate_(server.clock()) {
  // Drivers and proxies look at this variable to find the server that accepts writes.
  server.globals().SetComputed("read_only", [this] {
    VariableValue value = (*server_.globals().Snapshot())[vars::ReadOnly()];
    value.integer |= is_standby();
    return value;
  });
}

bool BlueGreenSide::IsMember(storage::ReadView& view, const Uuid& volume) {
  const Roles roles = ParseStoredRoles(ReplicaStore::BlueGreenRolesIn(view)).roles;
  return RoleOfVolume(roles, volume) != BlueGreenRole::kIndependent;
}

BlueGreenRole BlueGreenSide::RoleIn(const Roles& roles) const {
  return RoleOfVolume(roles, server_.instance().volume());
}

void BlueGreenSide::Load() {
  if (is_loaded_.load()) return;
  MutexLock lock(mutex_);
  if (is_loaded_.load()) return;
  ReplicaStore::Read(*server_.instance().transactions(), [this](ReplicaStore& store) {
    gate_.Open(RoleIn(ReadStoredRoles(store).roles));
  });
  is_in_doubt_ = true;
  is_loaded_.store(true);
}

// ---- statements ----

bool BlueGreenSide::RefusesChanges(Session& session) const {
  return is_member() && !RoleAllows(role(), KindOfChange(session));
}

/// Drivers recognize a server that does not accept writes by MySQL's text, so that text remains.
SqlError BlueGreenSide::ExplainRefusal(Session& session, const SqlError& error) const {
  if (error.code() != ErrorCode::kOptionPreventsStatement ||
      !error.message().contains("--read-only") || !RefusesChanges(session))
    return error;
  return SqlError(
      error.code(), error.sqlstate(),
      fmt::format("{}. {}", error.message(),
                  is_standby() ? "This cluster is the standby of a blue/green deployment"
                               : "A session with sql_log_bin = 0 cannot change data while the "
                                 "cluster is in a blue/green deployment"));
}

void BlueGreenSide::AdmitSchemaChange(Session& session, const sql::Statement& tree) const {
  if (role() != BlueGreenRole::kStandby || KindOfChange(session) == ChangeKind::kReplicated) return;
  RequireRowsUnchanged(tree);
  session.statement().set_alters_standby();
  session.statement().set_changes_refused(server_.refuses_changes(session));
}

CommitGate::Pass BlueGreenSide::AdmitCommit(Session& session) {
  return AdmitCommit(KindOfChange(session));
}

CommitGate::Pass BlueGreenSide::AdmitCommit(ChangeKind change) {
  // A session can commit before the promotion is complete. On a reader, the commit fails anyway.
  if (server_.instance().transactions()->is_writer()) Load();
  CommitGate::Pass pass = gate_.Enter(change);
  if (pass == nullptr) throw MakeError(ErrorCode::kOptionPreventsStatement, "--read-only");
  return pass;
}

// ---- commands ----

StatusOr<messages::BlueGreenSideStatus> BlueGreenSide::Execute(
    const messages::BlueGreenCommand& command) try {
  const Instance& instance = server_.instance();
  if (!instance.is_writer() || instance.fenced() || instance.backtracking())
    return Unavailable("this instance is not the writer");
  Load();
  MutexLock lock(mutex_);
  if (is_in_doubt_) Reload();
  if (command.roles.term > roles_.term) Offer(command);
  if (is_inherited_ && role() == BlueGreenRole::kStandby) Store(Roles(roles_));
  RepairAccount();

  messages::BlueGreenSideStatus status{.roles = roles_, .conflict = FindConflict()};
  if (command.prepare && command.roles == roles_ && is_member() && status.conflict.empty()) {
    if (role() == BlueGreenRole::kProduction) {
      status.obstacle = PauseCommits();
    } else {
      CommitBarrier();
    }
    status.is_prepared = status.obstacle.empty();
  }
  if (role() == BlueGreenRole::kStandby) DescribeReplication(status);
  const binlog::GtidSet executed = ExecutedGtidsOf(server_);
  status.gtids = executed.ToString();
  status.has_peer_gtids = executed.Contains(PeerGtidsOf(command));
  return status;
} catch (const SqlError& error) {
  // Any error is reported to sixfoldd, which repeats the command.
  return Unavailable("{} ({})", error.message(), error.number());
}

void BlueGreenSide::Disconnect(const messages::DisconnectClientsCommand& command) {
  if (command.term < disconnection_term_ ||
      (command.term == disconnection_term_ && !command.repeat))
    return;
  disconnection_term_ = command.term;
  server_.connections().KillAllClients();
}

/// A change to the account is replicated, and would show only when the former production cluster
/// logs in. The account is therefore written again in each term, except while writes are waiting.
void BlueGreenSide::RepairAccount() {
  const bool is_due = is_member() && !roles_.is_moving && account_term_ != roles_.term;
  if (!is_due && HasReplicationAccount(server_) == is_member()) return;
  SetReplicationAccount(server_, is_member() ? roles_.password : "");
  account_term_ = roles_.term;
}

void BlueGreenSide::Reload() {
  StoredRoles stored;
  ReplicaStore::Update(*server_.instance().transactions(),
                       [&](ReplicaStore& store) { stored = ReadStoredRoles(store); });
  roles_ = stored.roles;
  is_inherited_ = stored.written_by != server_.instance().volume().ToString();
  is_in_doubt_ = is_drained_ = false;
  next_pause_ms_ = 0;
  gate_.Open(RoleIn(roles_));
  server_.GlobalsChanged();
}

void BlueGreenSide::Offer(const messages::BlueGreenCommand& command) {
  const BlueGreenRole from = role(), to = RoleIn(command.roles);
  if (to != BlueGreenRole::kIndependent &&
      (from == BlueGreenRole::kIndependent || command.roles.deployment != roles_.deployment)) {
    // The standby has its role from the clone, so only production can join a deployment. It can
    // still be in another one if the store has lost that record.
    if (to != BlueGreenRole::kProduction || is_standby() || !FindConflict().empty()) return;
    SetReplicationAccount(server_, command.roles.password);
  } else if (from == BlueGreenRole::kProduction && to != from &&
             to != BlueGreenRole::kIndependent) {
    return Retire(command);
  } else if (to == BlueGreenRole::kProduction && to != from) {
    if (!ExecutedGtidsOf(server_).Contains(PeerGtidsOf(command))) return;
    // A client that was testing this cluster must not go on to change production data.
    server_.connections().KillAllClients();
  }
  Store(command.roles);
}

void BlueGreenSide::Retire(const messages::BlueGreenCommand& command) {
  if (!is_drained_ || !FindConflict().empty()) return;
  const bool is_complete = PeerGtidsOf(command).Contains(ExecutedGtidsOf(server_));
  if (!is_complete || !gate_.CloseIfPaused()) return;
  Store(command.roles);
}

void BlueGreenSide::Store(const Roles& roles) {
  const BlueGreenRole from = RoleIn(roles_), to = RoleIn(roles);
  Instance& instance = server_.instance();
  const bool is_new_standby = to == BlueGreenRole::kStandby && is_inherited_;
  if (is_new_standby) DiscardUnfinishedWork(*instance.transactions());
  const auto store_roles = [&](ReplicaStore& store) {
    store.SetBlueGreenRoles(EncodeStruct(StoredRoles{roles, instance.volume().ToString()}));
    if (from == BlueGreenRole::kStandby && to != from)
      SkipDueEvents(store.transaction(), server_.clock().WallMicros());
  };
  is_in_doubt_ = true;
  const bool changes_source =
      is_new_standby || (from == BlueGreenRole::kStandby) != (to == BlueGreenRole::kStandby);
  if (changes_source) {
    const auto source = SourceOfStandby(roles, instance.cluster().is_multi_host());
    server_.replica().Reassign(to == BlueGreenRole::kStandby ? &source : nullptr, store_roles);
  } else {
    ReplicaStore::Update(*instance.transactions(), store_roles);
  }
  Reload();
  if (changes_source) server_.replica().Supervise();
  constexpr const char* kRoleNames[] = {"independent", "production", "retiring", "the standby"};
  log::Info("blue/green term {}: the cluster is {}", roles.term, kRoleNames[static_cast<int>(to)]);
}

std::string BlueGreenSide::PauseCommits() {
  if (gate_.paused() && is_drained_) return "";
  is_drained_ = false;
  const uint64_t now_ms = server_.clock().MonotonicMillis();
  if (now_ms < next_pause_ms_) return obstacle_;
  next_pause_ms_ = now_ms + 3 * kMaxCommitPauseMs;
  obstacle_ = "the commits in progress did not end in time";
  if (!gate_.Pause(now_ms + kMaxCommitPauseMs)) return obstacle_;
  CommitBarrier();
  if (!server_.instance().transactions()->prepared().List().empty()) {
    gate_.Open(role());
    next_pause_ms_ = server_.clock().MonotonicMillis() + kPauseRetryAfterXaMs;
    return obstacle_ = kPreparedXaText;
  }
  obstacle_ = "the standby did not catch up while commits were paused";
  is_drained_ = true;
  return "";
}

/// A commit whose outcome was reported as unknown has left the gate, but has an earlier LSN.
void BlueGreenSide::CommitBarrier() {
  ReplicaStore::Update(*server_.instance().transactions(), [](ReplicaStore& store) {
    store.SetBlueGreenRoles(EncodeStruct(ReadStoredRoles(store)));
  });
}

std::string BlueGreenSide::FindConflict() const {
  Instance& instance = server_.instance();
  FeatureSet features = FeaturesOf(instance.cluster());
  if (!is_member() && server_.replica().Report()) features.insert(Feature::kExternalSource);
  if (const Status compatible = CheckCompatible(features, Feature::kBlueGreen); !compatible.ok())
    return std::string(MessageOf(compatible));
  if (!instance.transactions()->binlog().captures())
    return fmt::format(
        "its binary log is off. Set binlog_format to ROW in its parameter group, or run "
        "`sixfoldctl --cluster {} parameter set binlog_format=ROW`. Then restart its writer",
        instance.cluster().id);
  if (role() == BlueGreenRole::kStandby &&
      server_.variables().read_only_scope() != ReadOnlyScope::kNoAccounts)
    return "it would refuse writes after a switchover. Turn off read_only and super_read_only on "
           "it; the standby is read-only without them";
  // Such a transaction may have been prepared while the log was off. Its commit is then not logged.
  if (!is_member() && !instance.transactions()->prepared().List().empty()) return kPreparedXaText;
  // A new clone begins at the lower level, but runs the programs of its source.
  const uint32_t level = ReadFeatureLevel(instance.cluster().data_dir).value_or(0);
  if (!is_member() && level < feature_level::kBlueGreen)
    return "not all its hosts have confirmed that they support this. If the cluster is new, try "
           "again in a few seconds. Otherwise finish the upgrade of Sixfold";
  return "";
}

void BlueGreenSide::DescribeReplication(messages::BlueGreenSideStatus& status) const {
  server_.replica().Supervise();  // A new writer may not have started the threads yet.
  const ReplicaStatus replica = server_.replica().status();
  status.is_replicating = replica.receiver.running && replica.applier.running;
  status.error = replica.applier.error_number != 0 ? replica.applier.error_message
                                                   : replica.receiver.error_message;
  if (replica.connected) status.lag_s = server_.replica().SecondsBehind();
}

}  // namespace sixfold::server
