// Builds rows for a table outside of a statement's plan, as DDL statements and foreign key actions
// need to.
#pragma once

#include "core/engine/exec/dml/pipeline/row_program.h"
#include "core/engine/plan/query/plan_memory.h"

namespace sixfold::exec {

/// Owns a RowBuilder together with the bound expressions and the execution state that it uses.
class StandaloneBuilder {
 public:
  /// Binds the expressions of `table`. See RowBuilder for `ignore`.
  StandaloneBuilder(SessionContext& session, const catalog::TablePtr& table, bool ignore);

  RowBuilder& builder() { return builder_; }

 private:
  PlanMemory memory_;
  const RowProgram& program_;
  Execution execution_;
  RowBuilder builder_;
};

}  // namespace sixfold::exec
