#include "core/engine/plan/expression/stored_call.h"

#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/expression/model_call.h"
#include "core/engine/plan/session_context.h"

namespace sixfold::plan {

types::Value StoredCallExpr::Eval(EvalContext& context) const {
  if (function_->model != nullptr) {
    PredictionBatch batch(*this, context.session());
    batch.AddRow(context);
    return batch.Send(context.arena).front();
  }
  std::vector<Parameter> arguments(args_.size());
  for (size_t i = 0; i < args_.size(); ++i) {
    arguments[i] = {args_[i]->Eval(context), args_[i]->type()};
  }
  return context.session().stored_programs()->CallFunction(*function_, arguments, context.arena);
}

}  // namespace sixfold::plan
