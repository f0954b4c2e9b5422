// Evaluates calls of machine learning functions. Such a call is a StoredCallExpr whose function has
// a `model`, so the optimizer never folds or duplicates it, and parallel workers never run it.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "core/engine/plan/expression/stored_call.h"
#include "core/engine/plan/services/model_endpoints.h"
#include "core/engine/types/store.h"

namespace sixfold::plan {

/// Returns `expression` if it is a call of a machine learning function, and otherwise null.
const StoredCallExpr* AsModelCall(const Expression* expression);

/// Returns true if `root`, one of its descendants or one of its subqueries calls a machine learning
/// function.
bool CallsModel(Expression* root);

/// Returns the built-in Comprehend function with this lowercase name, or null if there is none. It
/// has the optional third parameter if `argument_count` is greater than two.
std::shared_ptr<StoredFunction> FindSentimentFunction(std::string_view name, size_t argument_count);

/// Collects the arguments of one call for several rows, and obtains their results together.
class PredictionBatch {
 public:
  /// `call` must be a call of a machine learning function. Both arguments must outlive the batch.
  PredictionBatch(const StoredCallExpr& call, SessionContext& session);

  /// Evaluates the arguments for the current row of `context`, and converts them to the types of
  /// the parameters as a call of a stored function does.
  void AddRow(EvalContext& context);
  /// Returns the approximate memory that the collected arguments occupy.
  size_t bytes() const { return bytes_; }

  /// Calls the service and empties the batch. Returns one value of the function's return type for
  /// each row, allocated in `arena`. Throws the errors of ModelEndpoints::Predict(). A result that
  /// does not fit the return type is an error in every SQL mode.
  std::vector<types::Value> Send(Arena* arena);

 private:
  ModelText ArgumentText(size_t i, EvalContext& context) const;
  types::Value ResultValue(std::string_view text, const types::StoreContext& store) const;

  const StoredCallExpr& call_;
  const RemoteModel& model_;
  SessionContext& session_;
  types::ConversionContext conversion_;  // It has neither diagnostics nor an arena.
  std::vector<ModelText> arguments_;
  size_t bytes_ = 0;
};

}  // namespace sixfold::plan
