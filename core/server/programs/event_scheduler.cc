#include "core/server/programs/event_scheduler.h"

#include <absl/cleanup/cleanup.h>

#include <algorithm>
#include <utility>

#include "core/base/blocking.h"
#include "core/base/clock.h"
#include "core/base/log.h"
#include "core/engine/catalog/event_schedule.h"
#include "core/engine/sql/printer.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/instance.h"
#include "core/server/limits/statement_crash_context.h"
#include "core/server/programs/program_cache.h"
#include "core/server/programs/session_programs.h"
#include "core/server/replication/blue_green/blue_green_side.h"
#include "core/server/replication/source/statement_logger.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr int64_t kMaxSleepUs = 1'000'000;
constexpr int64_t kSchedulerOn = 1;  // The value ON of event_scheduler.
constexpr size_t kMaxRuns = 32;

std::string KeyOf(const catalog::EventDef& event) { return event.schema + '\0' + event.name; }

void LogFailure(const catalog::EventDef& event, const SqlError& error) {
  log::Warning("event {}.{} (definer {}) failed: {} ({})", event.schema, event.name, event.definer,
               error.message(), error.number());
}

/// Calls `body` with a new transaction.
template <typename Body>
void WithTransaction(Server& server, Body body) {
  const binlog::SessionLogging logging;
  const auto transaction = server.instance().transactions()->Begin({.binlog = &logging});
  transaction->BeginStatement();
  body(*transaction);
}

}  // namespace

EventScheduler::EventScheduler(Server& server) : server_(server), thread_([this] { Loop(); }) {}

EventScheduler::~EventScheduler() {
  {
    MutexLock lock(mutex_);
    stopping_ = true;
    for (Run& run : runs_) {
      if (run.session != nullptr) run.session->activity().Interrupt(KillKind::kConnection);
    }
    wake_.NotifyAll();
  }
  thread_.Join();
  for (Run& run : runs_) run.thread.Join();
}

void EventScheduler::Loop() {
  MutexLock lock(mutex_);
  while (!stopping_) {
    lock.Unlock();
    const bool runs = server_.instance().is_writer() && !server_.instance().fenced() &&
                      !server_.instance().backtracking() &&
                      server_.instance().AllowsSideEffects() &&
                      !server_.blue_green().is_standby() &&
                      server_.globals().Get(vars::EventScheduler()).integer == kSchedulerOn;
    if (runs) {
      try {
        Refresh();
        StartDue();
      } catch (const SqlError& error) {
        // Any error is logged, and the next round tries again.
        log::Warning("event scheduler: {} ({})", error.message(), error.number());
      }
    }
    lock.Lock();
    if (!runs) {
      entries_.clear();
      catalog_lsn_ = Lsn();
    }
    if (!stopping_) wake_.WaitFor(mutex_, SleepTimeUs());
  }
}

int64_t EventScheduler::SleepTimeUs() const {
  int64_t sleep_us = kMaxSleepUs;
  if (runs_.size() >= kMaxRuns) return sleep_us;  // An execution that ends wakes the loop.
  const int64_t now_us = server_.clock().WallMicros();
  for (const auto& [name, entry] : entries_) {
    if (entry.due_us == 0) continue;
    sleep_us = std::min(sleep_us, std::max<int64_t>(entry.due_us - now_us, 1000));
  }
  return sleep_us;
}

void EventScheduler::Refresh() {
  const Lsn newest = server_.instance().transactions()->CatalogLsn();
  const int64_t now_us = server_.clock().WallMicros();
  if (now_us + catalog::kClockToleranceUs < std::exchange(refreshed_us_, now_us)) {
    log::Warning("event scheduler: the system clock was set back; rescheduling all events");
    MutexLock lock(mutex_);
    entries_.clear();
    catalog_lsn_ = Lsn();
  }
  if (newest == catalog_lsn_ && newest != Lsn()) return;
  std::map<std::string, Entry> entries;
  WithTransaction(server_, [&](txn::Transaction& transaction) {
    txn::CatalogView& catalog = transaction.catalog();
    for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
      for (const catalog::EventPtr& event : catalog.ListEvents(schema->name)) {
        const int64_t due_us = catalog::ResumeTime(*event, catalog.EventRun(*event), now_us);
        entries.emplace(KeyOf(*event), Entry{event, due_us});
      }
    }
  });
  MutexLock lock(mutex_);
  for (auto& [name, entry] : entries) {
    const auto known = entries_.find(name);
    if (known != entries_.end() && known->second.event->version == entry.event->version)
      entry.due_us = known->second.due_us;
  }
  entries_ = std::move(entries);
  catalog_lsn_ = newest;
}

void EventScheduler::StartDue() {
  MutexLock lock(mutex_);
  std::erase_if(runs_, [](const Run& run) { return run.ended; });
  const int64_t now_us = server_.clock().WallMicros();
  for (auto& [name, entry] : entries_) {
    if (entry.due_us == 0 || entry.due_us > now_us) continue;
    if (runs_.size() >= kMaxRuns) return;
    const int64_t due_us = entry.due_us;
    entry.due_us = catalog::NextScheduledTime(*entry.event, std::max(due_us, now_us));
    Run* run = &runs_.emplace_back();
    run->thread = BackgroundThread([this, run, event = entry.event, due_us] {
      RunOne(*event, due_us, run);
      MutexLock done(mutex_);
      run->ended = true;
      wake_.NotifyAll();
    });
  }
}

void EventScheduler::RunOne(const catalog::EventDef& event, int64_t due_us, Run* run) {
  try {
    if (!CommitExecutionTime(event, due_us)) return;
    Execute(event, run);
    if (catalog::NextScheduledTime(event, std::max(due_us, server_.clock().WallMicros())) == 0)
      Retire(event);
  } catch (const SqlError& error) {
    // Any error ends this run and is logged: an event has no client.
    LogFailure(event, error);
  } catch (const std::exception& error) {
    log::Warning("event {}.{}: {}", event.schema, event.name, error.what());
  }
}

bool EventScheduler::CommitExecutionTime(const catalog::EventDef& event, int64_t due_us) {
  bool written = false;
  WithTransaction(server_, [&](txn::Transaction& transaction) {
    transaction.catalog_writer().RecordEventRun(event, std::max(due_us, event.starts_us));
    const CommitGate::Pass pass = server_.blue_green().AdmitCommit(ChangeKind::kLogged);
    written = txn::CommitAndWaitFor(transaction) == txn::CommitResult::kOk;
  });
  return written;
}

void EventScheduler::Execute(const catalog::EventDef& event, Run* run) {
  Session session(server_, server_.connections().NewConnectionId(),
                  ClientAddress::Parse("localhost"));
  DiscardingReplyWriter reply;
  StatementRunner runner(server_, session, reply);
  const MemoryAccountScope account(session.limits().account());
  const StatementCrashContext crash_context(session, event.body);
  session.security().set_user(event.definer.substr(0, event.definer.rfind('@')));
  session.security().set_bound_account(server_.accounts().Definer(event.definer));
  session.SetAccount(event.definer);
  VariableValue zone;
  zone.text = event.time_zone;
  session.settings().ApplyVariable(vars::TimeZone(), zone);
  {
    MutexLock lock(mutex_);
    if (stopping_) return;
    run->session = &session;
  }
  struct SessionGuard {
    EventScheduler& scheduler;
    Run* run;
    ~SessionGuard() {
      SetThreadBlockingHook(nullptr);
      MutexLock lock(scheduler.mutex_);
      run->session = nullptr;
    }
  } session_guard{*this, run};
  session.activity().SetCommand("Connect", event.body, true);
  server_.connections().RegisterEvent(session);
  const absl::Cleanup unregister = [&] { server_.connections().UnregisterEvent(session); };
  SetThreadBlockingHook(&session.activity().waits());
  session.BeginStatement(event.body, /*keep_diagnostics=*/false);
  Activation activation(server_.program_cache().FindEvent(event));
  ProgramRun program(runner, activation);
  try {
    const WorkMonitorScope monitor(&session.limits());
    const CallScope scope(runner, activation, program);
    program.Execute();
  } catch (const SqlError& error) {
    // Any error ends this run and is logged: an event has no client.
    LogFailure(event, error);
  } catch (const std::bad_alloc&) {
    LogFailure(event, session.limits().OutOfMemoryError());
  }
  session.transaction_state().Rollback();
}

void EventScheduler::Retire(const catalog::EventDef& event) {
  WithTransaction(server_, [&](txn::Transaction& transaction) {
    transaction.LockChangeIntention();
    txn::CatalogWriter& writer = transaction.catalog_writer();
    for (const catalog::EventPtr& now : transaction.catalog().ListEvents(event.schema)) {
      if (now->name != event.name || now->version != event.version) continue;
      if (event.preserve) {
        catalog::EventDef disabled = event;
        disabled.status = catalog::EventStatus::kDisabled;
        writer.PutEvent(std::move(disabled));
      } else {
        writer.DropEvent(event);
        LogServerStatement(
            transaction,
            fmt::format("DROP EVENT IF EXISTS {}.{}", sql::PrintIdentifier(event.schema),
                        sql::PrintIdentifier(event.name)),
            server_.clock().WallMicros());
      }
      const CommitGate::Pass pass = server_.blue_green().AdmitCommit(ChangeKind::kLogged);
      txn::CommitAndWaitFor(transaction);
      return;
    }
  });
}

}  // namespace sixfold::server
