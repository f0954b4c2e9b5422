// Binds joins: their conditions and the common columns of USING and NATURAL.
#pragma once

#include <vector>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class CallBuilder;
class ConditionBinder;
class FromBinder;
class NameResolver;

class JoinBinder {
 public:
  JoinBinder(BindState& state, CallBuilder& calls, NameResolver& names, ConditionBinder& conditions,
             FromBinder& from);

  /// Adds the tables of `join` to `scope` and `nest`. The conditions of an inner join become
  /// conditions of the block.
  void BindJoin(const sql::JoinTable& join, Scope* scope, JoinNest* nest);

 private:
  void BindUsing(const sql::JoinTable& join, Scope* scope, std::vector<FromColumn> left,
                 std::vector<FromColumn> right, std::vector<Expression*>* on);

  BindState& state_;
  CallBuilder& calls_;
  NameResolver& names_;
  ConditionBinder& conditions_;
  FromBinder& from_;
};

}  // namespace sixfold::plan
