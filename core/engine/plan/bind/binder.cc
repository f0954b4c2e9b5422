#include "core/engine/plan/bind/binder.h"

#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/plan/session_context.h"

namespace sixfold::plan {

Binder::Binder(SessionContext& session, const FunctionLibrary& functions, PlanMemory& memory,
               const KnownParameters& parameters, std::string_view text)
    : range_counter_(parameters.counter),
      is_explained_(parameters.is_explained),
      state_{.session = session,
             .functions = functions,
             .memory = memory,
             .text = text,
             .parameter_types = {parameters.types.begin(), parameters.types.end()},
             .as_of_resolver = parameters.as_of,
             .advice = parameters.advice != nullptr ? *parameters.advice : PlanAdvice(),
             .has_many_tables = parameters.has_many_tables},
      privileges_(state_),
      literals_(state_),
      calls_(state_, literals_),
      locks_(privileges_),
      tables_(state_),
      names_(state_, privileges_, calls_, expressions_),
      expressions_(state_, literals_, calls_, names_, definitions_, subqueries_),
      definitions_(state_, literals_, calls_, names_, expressions_),
      conditions_(state_, calls_, expressions_, subqueries_, from_),
      subqueries_(state_, *this, calls_, names_, expressions_, queries_),
      derived_tables_(state_, privileges_, locks_, tables_, names_, conditions_, from_, queries_),
      ctes_(state_, derived_tables_, queries_),
      from_(state_, privileges_, calls_, tables_, names_, expressions_, conditions_,
            derived_tables_, ctes_),
      selects_(state_, *this, calls_, locks_, names_, expressions_, conditions_, subqueries_,
               from_),
      queries_(state_, *this, locks_, names_, expressions_, subqueries_, ctes_, selects_) {
  memory.optimized = IsOptimizerEnabled(session);
}

Expression* Binder::NewColumn(TableRef* table, uint32_t ordinal) {
  return names_.NewColumn(table, ordinal);
}

Expression* Binder::GeneratedColumnPattern(QueryBlock* block, TableRef* table, uint32_t ordinal) {
  return definitions_.GeneratedColumnPattern(block, table, ordinal);
}

Expression* Binder::IntLiteral(int64_t value) { return literals_.IntLiteral(value); }

Expression* Binder::Utf8StringLiteral(std::string_view text) {
  return literals_.Utf8StringLiteral(text);
}

Expression* Binder::Call(std::string_view function, std::vector<Expression*> args) {
  return calls_.Call(function, std::move(args));
}

Expression* Binder::CallDef(const FunctionDef* def, std::vector<Expression*> args,
                            const types::DataType* type) {
  return calls_.CallDef(def, std::move(args), type);
}

Expression* Binder::Conjunction(const std::vector<Expression*>& conjuncts) {
  return calls_.Conjunction(conjuncts);
}

}  // namespace sixfold::plan
