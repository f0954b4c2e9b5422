// RequestEnvironment is the environment of the expressions and cursors of a pushed-down request.
//
// It has the settings that the request carries. A request that needs anything else fails with
// plan::SessionRequired, and the instance reads the rows itself. As the thread's WorkMonitor, it
// also refuses a request that raises a warning or exceeds a limit.
//
// It belongs to the thread that evaluates the request.
#pragma once

#include <string>

#include "core/base/clock.h"
#include "core/base/memory_account.h"
#include "core/engine/exec/pushdown/request_fields.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"

namespace sixfold::exec::pushdown {

/// Appends the settings of `environment` that pushed-down functions depend on.
void PutSessionSettings(std::string* out, plan::ExecutionEnvironment& environment);

class RequestEnvironment final : public plan::ExecutionEnvironment, public WorkMonitor {
 public:
  /// Reads the settings from `in`. `account` counts the memory of the request.
  RequestEnvironment(ByteReader& in, Clock& clock, const MemoryAccount& account);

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

 private:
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
