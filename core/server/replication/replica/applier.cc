#include "core/server/replication/replica/applier.h"

#include "core/base/log.h"
#include "core/base/memory_account.h"
#include "core/engine/txn/state/temporary_tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/replication/replica/applier_session.h"
#include "core/server/server.h"
#include "core/server/session/session_activity.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

using binlog::SourceTransaction;

/// These limits bound the time for which a group holds its row locks and hides its changes.
constexpr size_t kMaxGroupBytes = 16 << 20;
constexpr uint64_t kMaxGroupMs = 100;
constexpr uint64_t kApplierPauseMs = 200;
constexpr uint64_t kMaxUnfinishedAttempts = 3;

constexpr std::string_view kApplierIdle =
    "Replica has read all relay log; waiting for more updates";

bool IsTemporaryLockError(ErrorCode code) {
  return code == ErrorCode::kLockDeadlock || code == ErrorCode::kLockWaitTimeout ||
         code == ErrorCode::kTableDefChanged;
}

bool IsRefusedByVolume(ErrorCode code) {
  return code == ErrorCode::kReadOnlyMode || code == ErrorCode::kDiskFull ||
         code == ErrorCode::kOptionPreventsStatement;
}

}  // namespace

Applier::Applier(const ReplicaContext& context, ReplicaConfiguration configuration,
                 ApplierProgress progress)
    : context_(context),
      configuration_(std::move(configuration)),
      until_(UntilCondition::Parse(configuration_.until)),
      progress_(std::move(progress)) {
  configuration_.filter.set_includes_system_schemas(configuration_.source.is_production());
  context_.status.Update([](ReplicaStatus& status) {
    status.applier = {.running = true, .state = std::string(kApplierIdle)};
  });
  thread_ = BackgroundThread([this] { Run(); });
}

Applier::~Applier() { Stop(); }

void Applier::Stop() {
  if (!thread_.joinable()) return;
  stop_.Raise();
  context_.server.connections().Kill(active_connection_, KillKind::kConnection);
  context_.queue.Wake();
  thread_.Join();
}

void Applier::Run() {
  try {
    while (!stop_.raised() && !WasKilled() && !IsBeyondUntil(progress_, nullptr)) {
      const auto queued = context_.queue.Peek(kMaxGroupBytes, stop_);
      if (queued.empty()) continue;
      if (IsBeyondUntil(progress_, queued.front()) || !Step(queued)) break;
    }
  } catch (const std::exception& error) {
    context_.ReportError(&ReplicaStatus::applier,
                         static_cast<uint16_t>(ErrorCode::kReplicaFatalError),
                         FormatError(ErrorCode::kReplicaFatalError, error.what()));
  }
  shared_session_.reset();
  temporary_table_sessions_.clear();
  log::Info("replication applier: stopped in source log '{}' at position {}",
            progress_.position.file, progress_.position.offset);
  context_.status.Update([](ReplicaStatus& status) {
    status.applier.running = false;
    status.applier.state.clear();
  });
}

bool Applier::Step(Transactions queued) {
  const SourceTransaction& first = *queued.front();
  if (!IsDue(first)) {
    context_.ReportState(&ReplicaStatus::applier,
                         "Waiting until SOURCE_DELAY seconds after source executed event");
    return stop_.Sleep(kApplierPauseMs);
  }
  ApplierSession& session = SessionFor(first);
  if (stop_.raised()) return false;  // Stop() may have interrupted another session.
  context_.ReportState(&ReplicaStatus::applier, "Applying batch of row changes");
  size_t current = 0;
  try {
    if (!has_begun_ && first.kind != SourceTransaction::Kind::kPosition) RecordAttempt();
    const size_t count =
        ApplyGroup(session, queued.first(std::min(queued.size(), group_limit_)), &current);
    UpdateSessions(first);
    context_.queue.Pop(count);
    context_.ReportState(&ReplicaStatus::applier, kApplierIdle);
    return true;
  } catch (const SqlError& error) {
    // Any error is retried or shown in the status.
    lost_position_ = session.runner().committer().outcome_unknown();
    if (lost_position_)
      log::Warning("replication applier: the outcome of a commit is unknown; restarting");
    // A KILL is not a failure of the transaction, so nobody should be led to skip it.
    if (lost_position_ || stop_.raised() ||
        session.session().activity().killed() != KillKind::kNone)
      return false;
    group_limit_ = std::max<size_t>(current, 1);
    return current > 0 || Retries(error, first);
  }
}

size_t Applier::ApplyGroup(ApplierSession& session, Transactions queued, size_t* current) {
  const MemoryAccountScope account(session.session().limits().account());
  const uint64_t end_ms = context_.server.clock().MonotonicMillis() + kMaxGroupMs;
  configuration_.filter.set_ignores_case(queued.front()->dialect.lower_case_table_names != 0 ||
                                         session.session().HasLowerCaseNames());
  if (queued.front()->has_statements) filtered_parents_.Invalidate();
  GroupApplier group(context_, configuration_, filtered_parents_, session, progress_);
  const auto joins_group = [&](const SourceTransaction& next) {
    return has_begun_ && !next.has_statements && IsDue(next) &&
           !IsBeyondUntil(group.progress(), &next) &&
           context_.server.clock().MonotonicMillis() < end_ms;
  };
  do {
    group.Add(*queued[*current]);
  } while (++*current < queued.size() && joins_group(*queued[*current]));
  const size_t count = std::exchange(*current, 0);
  group.Commit();
  RecordCommit(group);
  return count;
}

void Applier::RecordAttempt() {
  ReplicaStore::Update(*context_.server.instance().transactions(), [](ReplicaStore& store) {
    const uint64_t attempts = store.UnfinishedAttempts();
    if (attempts >= kMaxUnfinishedAttempts) {
      throw MakeError(
          ErrorCode::kReplicaFatalError,
          fmt::format("the last {} writers did not get past this transaction, which may "
                      "have crashed them; run START REPLICA to try again",
                      attempts));
    }
    store.SetUnfinishedAttempts(attempts + 1);
  });
  has_begun_ = progress_.has_unfinished_attempt = true;
}

void Applier::RecordCommit(const GroupApplier& group) {
  if (group.progress().events_to_skip != progress_.events_to_skip) {
    context_.server.globals().Set(
        vars::Resolve("sql_replica_skip_counter"),
        {.integer = static_cast<int64_t>(group.progress().events_to_skip)});
    log::Warning("replication applier: skipped {} transactions up to source log '{}', position {}",
                 group.counts().skipped_transactions, group.progress().position.file,
                 group.progress().position.offset);
  }
  for (const std::string& table : group.ignored_system_tables()) {
    if (reported_system_tables_.insert(table).second)
      log::Warning("replication applier: ignoring changes of the source's system table {}", table);
  }
  progress_ = group.progress();
  group_limit_ = SIZE_MAX;
  retries_ = 0;
  context_.status.Update([&](ReplicaStatus& status) { status.counts.Add(group.counts()); });
}

bool Applier::Retries(const SqlError& error, const SourceTransaction& transaction) {
  // Only RecordAttempt() gets here with an unknown outcome, and it can be repeated.
  const bool refused =
      IsRefusedByVolume(error.code()) || error.code() == ErrorCode::kErrorDuringCommit;
  if (refused || (IsTemporaryLockError(error.code()) &&
                  ++retries_ <= context_.Variable("replica_transaction_retries"))) {
    context_.status.Update([&](ReplicaStatus& status) {
      ++status.counts.retries;
      status.applier.state = "Retrying after an error: " + error.message();
    });
    return stop_.Sleep(refused ? kApplierPauseMs : retries_ * 10);
  }
  const std::optional<binlog::Gtid>& gtid = transaction.origin.gtid;
  context_.ReportError(
      &ReplicaStatus::applier, error.number(),
      fmt::format("{}; failed executing transaction '{}' at source log {}, end_log_pos {}",
                  error.message(), gtid ? gtid->ToString() : "ANONYMOUS", transaction.end.file,
                  transaction.end.offset));
  return false;
}

bool Applier::WasKilled() const {
  const auto is_killed = [](const std::unique_ptr<ApplierSession>& session) {
    return session != nullptr && session->session().activity().killed() == KillKind::kConnection;
  };
  return is_killed(shared_session_) ||
         std::ranges::any_of(temporary_table_sessions_,
                             [&](const auto& entry) { return is_killed(entry.second); });
}

bool Applier::IsBeyondUntil(const ApplierProgress& progress, const SourceTransaction* next) const {
  if (until_.position) return progress.position.Reaches(*until_.position);
  if (until_.after_gtids) return progress.executed.Contains(*until_.after_gtids);
  return until_.before_gtids && next != nullptr && next->origin.gtid &&
         until_.before_gtids->Contains(*next->origin.gtid);
}

bool Applier::IsDue(const SourceTransaction& transaction) const {
  if (configuration_.source.delay_s == 0) return true;
  const int64_t source_now_s =
      context_.server.clock().WallMicros() / 1'000'000 - context_.status.Get().clock_difference_s;
  return source_now_s >=
         static_cast<int64_t>(transaction.timestamp + configuration_.source.delay_s);
}

ApplierSession& Applier::SessionFor(const SourceTransaction& transaction) {
  const auto reserved = temporary_table_sessions_.find(transaction.thread_id);
  const bool has_own = transaction.has_statements && reserved != temporary_table_sessions_.end();
  if (shared_session_ == nullptr)
    shared_session_ = std::make_unique<ApplierSession>(context_.server);
  ApplierSession& session = has_own ? *reserved->second : *shared_session_;
  active_connection_ = session.session().connection_id();
  return session;
}

void Applier::UpdateSessions(const SourceTransaction& transaction) {
  if (!transaction.has_statements) return;
  const auto has_tables = [](ApplierSession& session) {
    return !session.session().resources().temporary_tables().empty();
  };
  const auto reserved = temporary_table_sessions_.find(transaction.thread_id);
  if (reserved != temporary_table_sessions_.end()) {
    if (!has_tables(*reserved->second)) temporary_table_sessions_.erase(reserved);
  } else if (has_tables(*shared_session_)) {
    temporary_table_sessions_[transaction.thread_id] = std::move(shared_session_);
  }
}

}  // namespace sixfold::server
