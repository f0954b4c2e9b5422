#include "core/engine/plan/optimizer_switch.h"

#include "core/base/arena.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::plan {

bool IsOptimizerEnabled(ExecutionEnvironment& environment) {
  return environment.UnsignedVariable("sixfold_optimizer") != 0;
}

bool IsConditionPushdownEnabled(SessionContext& session) {
  Arena arena;
  types::DataType type;
  const types::Value flags =
      session.SystemVariable("optimizer_switch", VariableScope::kDefault, &type, &arena);
  return !flags.is_string() || !flags.bytes().contains("derived_condition_pushdown=off");
}

}  // namespace sixfold::plan
