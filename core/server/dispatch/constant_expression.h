// Evaluates expressions outside queries, as in SET, KILL and SHOW ... LIKE.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "core/base/arena.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/value.h"

namespace sixfold::plan {
struct Parameter;
}
namespace sixfold::sql {
struct Expression;
}

namespace sixfold::server {

class StatementRunner;

/// Holds a value together with the memory that it refers to.
struct ConstantValue {
  types::Value value;
  types::DataType type;
  bool is_word = false;  // True for an identifier that is used as a value, such as ON or utf8mb4.
  std::shared_ptr<Arena> arena;

  bool is_null() const { return value.is_null(); }
  /// Returns a string, number or JSON value as text. Returns an empty string for NULL and temporal
  /// values.
  std::string AsText() const;
  /// Returns the value as an integer. Returns 0 for a string that does not start with a digit.
  uint64_t AsUint() const;
};

/// Returns the value of `expression`, which was parsed from `source`. An unqualified identifier
/// yields its own name as a string. Simple literals do not involve the executor. Throws SqlError.
ConstantValue EvaluateConstant(StatementRunner& runner, const sql::Expression& expression,
                               std::string_view source);
/// Evaluates `expression` with the executor. Unlike EvaluateConstant(), treats an identifier as a
/// column reference, which fails because there is no table. Throws SqlError.
ConstantValue EvaluateExpression(StatementRunner& runner, const sql::Expression& expression,
                                 std::string_view source);

}  // namespace sixfold::server
