// Converts literals to values, with the types that MySQL gives them.
#pragma once

#include <string_view>

#include "core/engine/plan/bind/state/bind_state.h"

namespace sixfold::plan {

class LiteralBuilder {
 public:
  explicit LiteralBuilder(BindState& state);

  /// Returns a string literal with the collation of the connection.
  Expression* StringLiteral(std::string_view text);
  /// Returns a utf8mb4 string literal, whatever the character set of the connection is.
  Expression* Utf8StringLiteral(std::string_view text);
  /// Returns a signed integer literal.
  Expression* IntLiteral(int64_t value);
  /// Returns a BIGINT UNSIGNED literal with the full length of that type.
  Expression* UnsignedLiteral(uint64_t value);
  /// Returns the literal NULL.
  Expression* NullLiteral();
  /// Returns the value of `literal`. Throws SqlError if it is not valid for its type.
  Expression* BindLiteral(const sql::Literal& literal);
  /// Returns the negated value of `literal`, or null if it is not a number.
  Expression* BindNegatedLiteral(const sql::Literal& literal);

 private:
  Expression* BoolLiteral(bool value);
  Expression* NumberLiteral(const sql::Literal& literal, bool negative);
  Expression* TextLiteral(const sql::Literal& literal);
  Expression* TemporalLiteral(const sql::Literal& literal);

  BindState& state_;
};

}  // namespace sixfold::plan
