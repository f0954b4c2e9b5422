// WorkerEnvironment is the environment that the cursors and expressions of a parallel worker see.
//
// It has its own transaction, diagnostics area and work counters. It reads the settings of the
// client's session, which do not change during the statement. Work that needs the session itself
// fails with plan::SessionRequired, and the session's own thread repeats it.
//
// Threads: the constructor and the destructor run on the session's thread. The other methods run on
// one thread at a time.
#pragma once

#include <atomic>
#include <exception>
#include <memory>

#include "core/base/work_monitor.h"
#include "core/engine/exec/parallel/slice_output.h"
#include "core/engine/plan/parallel_workers.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"

namespace sixfold::exec {

class WorkerEnvironment final : public plan::InstanceEnvironment, public WorkMonitor {
 public:
  /// Ends the work of a worker that was canceled, has raised a warning, or lacks memory or a
  /// snapshot.
  struct Stopped : std::exception {};

  /// Shares the snapshot of `client`. The work stops soon after `canceled` becomes true.
  WorkerEnvironment(SessionContext& client, const std::atomic<bool>& canceled);

  /// Returns the work that was counted since the previous call.
  SliceWork TakeWork() { return std::exchange(work_, {}); }
  /// Ends the storage read transaction, so that an idle worker does not prevent the reuse of pages.
  void ReleaseViews();

  // WorkMonitor
  void Check() override;
  bool AllowsAllocation(size_t bytes) const override;

  // The worker's own state.
  txn::Transaction& transaction() override;
  types::Diagnostics& diagnostics() override { return diagnostics_; }
  txn::StatementWork& work() override { return work_.counters; }
  void CheckInterrupted() override;

  // The settings of the client's session.
  ConnectionId connection_id() const override { return client_.connection_id(); }
  uint64_t sql_mode() const override { return client_.sql_mode(); }
  const types::Collation* connection_collation() const override {
    return client_.connection_collation();
  }
  const std::string& time_zone() const override { return client_.time_zone(); }
  int64_t statement_time_us() const override { return client_.statement_time_us(); }
  Clock& clock() override { return client_.clock(); }
  Value SystemVariable(std::string_view name, plan::VariableScope scope, types::DataType* type,
                       Arena* arena) override {
    return client_.SystemVariable(name, scope, type, arena);
  }
  uint64_t UnsignedVariable(std::string_view name) override {
    return client_.UnsignedVariable(name);
  }
  uint64_t memory_limit_bytes() const override { return client_.memory_limit_bytes(); }

 private:
  /// Returns true if the session, with `more_bytes`, is still far below its memory limit. Workers
  /// stop otherwise, so that they do not take memory that the serial plan needs.
  bool LeavesMemoryToSession(size_t more_bytes) const;

  plan::InstanceEnvironment& client_;
  WorkMonitor& limits_;
  const MemoryAccount& account_;
  const std::atomic<bool>& canceled_;
  types::Diagnostics diagnostics_;
  SliceWork work_;
  const std::unique_ptr<txn::Transaction> transaction_;  // Null if the snapshot cannot be shared.
};

}  // namespace sixfold::exec
