// Parses SQL text into a syntax tree (see ast/ast.h), one statement at a time. The parser executes
// nothing and does not look up names in the catalog.
//
// The text must be encoded in utf8mb4. The parsing functions throw SqlError with these codes:
// - ER_PARSE_ERROR (1064), with MySQL's message, for a syntax error;
// - ER_EMPTY_QUERY (1065) if the text contains neither a statement nor a comment;
// - ER_STACK_OVERRUN_NEED_MORE (1436) if the statement is nested too deeply;
// - other codes wherever MySQL's grammar raises them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/base/versions/engine_version.h"
#include "core/engine/sql/ast/node.h"

namespace sixfold::sql {

struct Expression;
struct ParameterizedText;
struct QueryExpression;
struct Statement;

/// The sql_mode bits that affect the grammar. The values match MySQL's.
inline constexpr uint64_t kModeRealAsFloat = 1ull << 0;
inline constexpr uint64_t kModePipesAsConcat = 1ull << 1;
inline constexpr uint64_t kModeAnsiQuotes = 1ull << 2;
inline constexpr uint64_t kModeIgnoreSpace = 1ull << 3;
inline constexpr uint64_t kModeNoBackslashEscapes = 1ull << 20;
inline constexpr uint64_t kModeHighNotPrecedence = 1ull << 29;

/// Returns true if `text` contains "/*+". If it returns false, the text has no optimizer hints.
inline bool MayHaveHints(std::string_view text) { return text.contains("/*+"); }

struct ParseOptions {
  uint64_t sql_mode = 0;
  /// If true, `?` is a parameter. Otherwise it is a syntax error.
  bool allow_parameters = false;
  /// If not null, the literals that it lists are parsed as Parameter nodes. It must have been
  /// computed from the same text. See parameterize.h.
  const ParameterizedText* parameterized = nullptr;
  /// The result of MayHaveHints() for the text, or for a longer text that contains it, if known. A
  /// caller that parses a multi-statement text sets this so that each call does not have to search
  /// the remaining statements.
  std::optional<bool> may_have_hints;
  /// The engine version whose syntax and reserved words apply. Without one, the syntax of every
  /// version is accepted. Stored and replicated statements are parsed that way, so that they keep
  /// working after an upgrade.
  std::optional<EngineVersion> dialect = {};
  /// If true, the tree has the names of databases, tables, views, common table expressions and
  /// table aliases in lower case, as lower_case_table_names=1 requires.
  bool lower_case_names = false;
};

struct ParseResult {
  Statement* statement = nullptr;
  /// The number of bytes consumed, including the statement's terminating ';' if it has one.
  size_t consumed = 0;
  uint32_t parameter_count = 0;
  /// True if only whitespace and comments follow the consumed bytes.
  bool is_last = true;
};

/// Parses the first statement of `text` and allocates its tree in `arena`. `text` must outlive the
/// tree. A text that consists only of comments yields a DoStatement without expressions.
ParseResult Parse(std::string_view text, const ParseOptions& options, Arena* arena);

/// Parses all of `text` as one expression. Used for the defaults, CHECK constraints and generated
/// columns that are stored in the catalog.
Expression* ParseExpression(std::string_view text, const ParseOptions& options, Arena* arena);

/// Parses all of `text` as one query. Used for the stored definitions of views.
QueryExpression* ParseQuery(std::string_view text, const ParseOptions& options, Arena* arena);

}  // namespace sixfold::sql
