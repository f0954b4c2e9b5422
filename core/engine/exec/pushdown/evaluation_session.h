// EvaluationSession is the session that the expressions and cursors of a pushed-down request see.
//
// It has the settings that the request carries. Any other question throws Refusal, so a function
// that unexpectedly needs the client's session costs time, but cannot change a result. As the
// thread's WorkMonitor, it also refuses a request that raises a warning or exceeds a limit.
//
// It belongs to the thread that evaluates the request.
#pragma once

#include <string>

#include "core/base/clock.h"
#include "core/base/memory_account.h"
#include "core/engine/exec/pushdown/request_fields.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"

namespace sixfold::exec::pushdown {

/// Appends the settings of `session` that pushed-down functions depend on.
void PutSessionSettings(std::string* out, plan::SessionContext& session);

class EvaluationSession final : public plan::SessionContext, public WorkMonitor {
 public:
  /// Reads the settings from `in`. `account` counts the memory of the request.
  EvaluationSession(ByteReader& in, Clock& clock, const MemoryAccount& account);

  // WorkMonitor
  void Check() override;
  bool AllowsAllocation(size_t bytes) const override;

  types::Diagnostics& diagnostics() override { return diagnostics_; }
  txn::StatementWork& work() override { return work_; }
  void CheckInterrupted() override { Check(); }
  uint64_t memory_limit_bytes() const override;

  // The settings of the client's session.
  uint64_t sql_mode() const override { return sql_mode_; }
  const types::Collation* connection_collation() const override { return collation_; }
  const std::string& time_zone() const override { return time_zone_; }
  int64_t statement_time_us() const override { return statement_time_us_; }
  uint64_t UnsignedVariable(std::string_view name) override;

  // The questions that only the instance can answer.
  ConnectionId connection_id() const override { Refuse(); }
  const std::string& user() const override { Refuse(); }
  const std::string& host() const override { Refuse(); }
  const std::string& account() const override { Refuse(); }
  const std::string& current_schema() const override { Refuse(); }
  const types::Collation* results_collation() const override { Refuse(); }
  const types::Collation* client_collation() const override { Refuse(); }
  Clock& clock() override { Refuse(); }
  Random& random() override { Refuse(); }
  txn::Transaction& transaction() override { Refuse(); }
  types::Value SystemVariable(std::string_view, plan::VariableScope, types::DataType*,
                              Arena*) override {
    Refuse();
  }
  plan::TemporarySpace* temporary_space() override { Refuse(); }
  types::Value UserVariable(std::string_view, types::DataType*) override { Refuse(); }
  void SetUserVariable(std::string_view, const types::Value&, const types::DataType&) override {
    Refuse();
  }
  uint64_t last_insert_id() const override { Refuse(); }
  void set_last_insert_id(uint64_t) override { Refuse(); }
  int64_t row_count() const override { Refuse(); }
  uint64_t found_rows() const override { Refuse(); }
  void set_found_rows(uint64_t) override { Refuse(); }
  void RequirePrivilege(std::string_view, std::string_view, std::string_view,
                        std::string_view) override {
    Refuse();
  }
  plan::VirtualTables& virtual_tables() override { Refuse(); }
  std::string ReadLocalInfile(std::string_view, bool) override { Refuse(); }
  bool WaitFor(const std::function<bool()>&, uint64_t, bool) override { Refuse(); }

 private:
  [[noreturn]] static void Refuse() { throw Refusal("the request needs the client's session"); }

  Clock& clock_;
  const MemoryAccount& account_;
  const uint64_t deadline_ms_;
  types::Diagnostics diagnostics_;
  txn::StatementWork work_;

  uint64_t sql_mode_ = 0;
  const types::Collation* collation_ = nullptr;
  std::string time_zone_;
  int64_t statement_time_us_ = 0;
  uint64_t div_precision_increment_ = 0;
  uint64_t max_allowed_packet_ = 0;
};

}  // namespace sixfold::exec::pushdown
