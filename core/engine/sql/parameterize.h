// Computes the plan cache key of a text statement, so that statements that differ only in their
// literals share a plan.
//
// A literal becomes a parameter only where it cannot affect a column name, a type, a column
// position or the shape of the plan. These places are:
// - the entire right side of a comparison with a name or a function call: a = 5, f(a) < 'x';
// - the bounds of BETWEEN and the items of an IN list that follow a name or a function call;
// - the values in the rows of INSERT and REPLACE, and in SET a = 5.
//
// Literals are never replaced in a select list (where they determine column names), in GROUP BY,
// ORDER BY or LIMIT, or in the arguments of a function.
//
// The key is the statement text with each such literal replaced by a marker that encodes its type
// and, for a decimal, its precision and scale. Whitespace is preserved because it is part of column
// names.
//
// Usage:
// 1. Call Parameterize(). If the result is cacheable, look up the plan by the key together with the
//    database, sql_mode and any other settings that affect it.
// 2. On a hit, bind `literals` to the parameters in order.
// 3. On a miss, call Parse() on the same text with ParseOptions::parameterized pointing to the
//    result. Each of the literals becomes a Parameter whose `literal` holds the current value.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/sql/ast/expression.h"

namespace sixfold::sql {

/// A literal that Parameterize() replaced with a marker.
struct TextLiteral {
  SourceSpan span;
  LiteralType type = LiteralType::kInteger;  // One of kInteger, kDecimal, kFloat and kString.
  uint64_t integer = 0;
  std::string_view text;  // A number as written, or the decoded value of a string.
};

/// The cache key of a statement and the literals that were removed from it.
struct ParameterizedText {
  /// If false, the statement must be parsed and planned as it is, and the other members are
  /// meaningless.
  bool cacheable = false;
  std::string key;
  std::vector<TextLiteral> literals;
};

/// Computes the cache key and the literals of `text` and stores them in `result`, which may be
/// reused across calls. Strings that need unescaping are allocated in `arena`; other values point
/// into `text`. Only a single SELECT, INSERT, REPLACE, UPDATE or DELETE without `?` placeholders is
/// cacheable, and only within limits on its length, nesting and number of literals.
void Parameterize(std::string_view text, uint64_t sql_mode, Arena* arena,
                  ParameterizedText* result);

}  // namespace sixfold::sql
