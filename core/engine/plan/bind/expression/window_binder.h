// Binds window functions, their frames, and named windows with their inheritance.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class AggregateBinder;
class CallBuilder;
class ExpressionBinder;
class LiteralBuilder;

/// Checks the WINDOW clause of `select`. Throws an error such as ER_WINDOW_NO_SUCH_WINDOW (3579)
/// for unknown or duplicate names, circular references and invalid frames.
void CheckNamedWindows(const sql::QuerySpecification& select);

class WindowBinder {
 public:
  WindowBinder(BindState& state, LiteralBuilder& literals, CallBuilder& calls,
               ExpressionBinder& expressions, AggregateBinder& aggregates);

  /// Adds a window function to the current block, and returns a reference to its result. Throws
  /// ER_WINDOW_INVALID_WINDOW_FUNC_USE (3593) outside the select list and ORDER BY.
  Expression* BindWindow(const sql::AggregateCall& call);

 private:
  void BindWindowSpecification(const sql::WindowSpecification& over, WindowCall* window, int depth);
  void BindRangeFrame(const sql::WindowSpecification& over, WindowCall* window);

  BindState& state_;
  LiteralBuilder& literals_;
  CallBuilder& calls_;
  ExpressionBinder& expressions_;
  AggregateBinder& aggregates_;
};

}  // namespace sixfold::plan
