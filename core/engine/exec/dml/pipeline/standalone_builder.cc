#include "core/engine/exec/dml/pipeline/standalone_builder.h"

#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/session_context.h"

namespace sixfold::exec {
namespace {

const RowProgram& BindStandaloneProgram(SessionContext& session, const catalog::TablePtr& table,
                                        PlanMemory& memory) {
  Binder binder(session, BuiltinFunctions(), memory, {}, {});
  RowProgram* program = NewRowProgram(binder, table, table->name);
  AssignRowSlots(program);
  return *program;
}

}  // namespace

StandaloneBuilder::StandaloneBuilder(SessionContext& session, const catalog::TablePtr& table,
                                     bool ignore)
    : program_(BindStandaloneProgram(session, table, memory_)),
      execution_(session, Subqueries(), {}, memory_.constant_count, memory_.state_count),
      builder_(program_, execution_, ignore) {}

}  // namespace sixfold::exec
