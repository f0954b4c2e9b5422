// Binds common table expressions, including recursive ones. Each is bound when it is first used.
#pragma once

#include <memory>
#include <string_view>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class DerivedTableBinder;
class QueryBinder;

class CteBinder {
 public:
  CteBinder(BindState& state, DerivedTableBinder& derived_tables, QueryBinder& queries);

  /// Puts the common table expressions of a WITH clause in front of the list `outer`, and returns
  /// the new list. Throws ER_NONUNIQ_TABLE (1066) if a name is repeated.
  const CteEntry* AddCtes(const sql::List<sql::CommonTableExpression*>& with, bool recursive,
                          const CteEntry* outer, Scope* scope);
  /// Adds a reference to the common table expression `entry` to `scope` and `nest`.
  void BindCte(CteEntry* entry, std::string_view alias, Scope* scope, JoinNest* nest);

 private:
  std::shared_ptr<BoundQuery> BindRecursive(const CteEntry* entry, const CteEntry* self,
                                            uint32_t level);

  BindState& state_;
  DerivedTableBinder& derived_tables_;
  QueryBinder& queries_;
};

}  // namespace sixfold::plan
