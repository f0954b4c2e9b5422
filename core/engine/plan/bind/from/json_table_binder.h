// Binds JSON_TABLE, a derived table whose document may refer to columns of the preceding tables.
#pragma once

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class DerivedTableBinder;
class ExpressionBinder;

class JsonTableBinder {
 public:
  JsonTableBinder(BindState& state, ExpressionBinder& expressions,
                  DerivedTableBinder& derived_tables);

  /// Adds `json` to `scope` and `nest`. Throws ER_INVALID_JSON_PATH (3143) if a path is invalid.
  void BindJsonTable(const sql::JsonTable& json, Scope* scope, JoinNest* nest);

 private:
  BindState& state_;
  ExpressionBinder& expressions_;
  DerivedTableBinder& derived_tables_;
};

}  // namespace sixfold::plan
