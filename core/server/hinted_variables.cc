#include "core/server/hinted_variables.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "core/base/arena.h"
#include "core/server/constant_expression.h"
#include "core/server/session.h"
#include "core/server/statement_runner.h"
#include "core/server/statements.h"
#include "core/server/variable_ids.h"
#include "core/sql/ast.h"
#include "core/sql/lexer.h"
#include "core/sql/parser.h"
#include "core/types/charset.h"
#include "core/types/diagnostics.h"
#include "core/types/error_codes.h"
#include "core/types/sql_error.h"

namespace sixfold::server {
namespace {

using sql::Token;
using sql::TokenType;

constexpr std::string_view kHintable[] = {"auto_increment_increment",
                                          "auto_increment_offset",
                                          "big_tables",
                                          "bulk_insert_buffer_size",
                                          "cte_max_recursion_depth",
                                          "default_table_encryption",
                                          "default_tmp_storage_engine",
                                          "div_precision_increment",
                                          "end_markers_in_json",
                                          "eq_range_index_dive_limit",
                                          "foreign_key_checks",
                                          "group_concat_max_len",
                                          "insert_id",
                                          "internal_tmp_mem_storage_engine",
                                          "join_buffer_size",
                                          "lock_wait_timeout",
                                          "max_error_count",
                                          "max_execution_time",
                                          "max_heap_table_size",
                                          "max_join_size",
                                          "max_length_for_sort_data",
                                          "max_points_in_geometry",
                                          "max_seeks_for_key",
                                          "max_sort_length",
                                          "optimizer_prune_level",
                                          "optimizer_search_depth",
                                          "optimizer_switch",
                                          "range_alloc_block_size",
                                          "range_optimizer_max_mem_size",
                                          "read_buffer_size",
                                          "read_rnd_buffer_size",
                                          "secondary_engine_cost_threshold",
                                          "sort_buffer_size",
                                          "sql_auto_is_null",
                                          "sql_big_selects",
                                          "sql_buffer_result",
                                          "sql_mode",
                                          "sql_require_primary_key",
                                          "sql_safe_updates",
                                          "sql_select_limit",
                                          "time_zone",
                                          "timestamp",
                                          "tmp_table_size",
                                          "unique_checks",
                                          "updatable_views_with_limit",
                                          "use_secondary_engine",
                                          "windowing_use_high_precision"};

/// Hints that say how to find the rows are for MySQL's optimizer; they are read and mean nothing.
constexpr std::string_view kOtherHints[] = {"bka",
                                            "bnl",
                                            "derived_condition_pushdown",
                                            "group_index",
                                            "hash_join",
                                            "index",
                                            "index_merge",
                                            "join_fixed_order",
                                            "join_index",
                                            "join_order",
                                            "join_prefix",
                                            "join_suffix",
                                            "max_execution_time",
                                            "merge",
                                            "mrr",
                                            "no_bka",
                                            "no_bnl",
                                            "no_derived_condition_pushdown",
                                            "no_group_index",
                                            "no_hash_join",
                                            "no_icp",
                                            "no_index",
                                            "no_index_merge",
                                            "no_join_index",
                                            "no_merge",
                                            "no_mrr",
                                            "no_order_index",
                                            "no_range_optimization",
                                            "no_semijoin",
                                            "no_skip_scan",
                                            "order_index",
                                            "qb_name",
                                            "resource_group",
                                            "semijoin",
                                            "skip_scan",
                                            "subquery"};

/// What stands between the marks behind the statement's first word; empty: no hint.
std::string_view HintsOf(const sql::Statement& tree, std::string_view text) {
  const auto is_blank = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  const auto is_letter = [](char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; };
  size_t at = std::min<size_t>(tree.span.begin, text.size());
  while (at < text.size() && is_letter(text[at])) ++at;
  while (at < text.size() && is_blank(text[at])) ++at;
  if (text.substr(at, 3) != "/*+") return {};
  const size_t end = text.find("*/", at);
  return end == std::string_view::npos ? std::string_view{} : text.substr(at + 3, end - at - 3);
}

/// 16M in digits; anything else as it is.
std::string WithoutUnit(std::string_view value) {
  const size_t digits = std::min(value.find_first_not_of("0123456789"), value.size());
  if (digits == 0 || digits + 1 != value.size() || digits > 18) return std::string(value);
  const std::string_view units = "kmg";
  const size_t unit = units.find(static_cast<char>(value.back() | 0x20));
  if (unit == std::string_view::npos) return std::string(value);
  uint64_t number = std::stoull(std::string(value.substr(0, digits)));
  for (size_t i = 0; i <= unit; ++i) {
    if (number > UINT64_MAX / 1024) return std::string(value);
    number *= 1024;
  }
  return std::to_string(number);
}

}  // namespace

HintedVariables::HintedVariables(StatementRunner& runner, Session& session,
                                 const sql::Statement& tree, std::string_view text)
    : session_(session) {
  const std::string_view hints = HintsOf(tree, text);
  if (!hints.empty()) Read(runner, hints, text);
}

HintedVariables::~HintedVariables() {
  // Two hints of one variable: the first one knows what was before.
  for (auto at = before_.rbegin(); at != before_.rend(); ++at) {
    session_.ApplyVariable(at->first, std::move(at->second));
  }
}

/// SET_VAR(name = value) among hints of other kinds.
void HintedVariables::Read(StatementRunner& runner, std::string_view hints, std::string_view text) {
  sql::Lexer lexer(hints, session_.sql_mode());
  for (Token token = lexer.Next(); token.type == TokenType::kIdentifier; token = lexer.Next()) {
    const bool sets = types::EqualsIgnoreAsciiCase(lexer.TextOf(token), "set_var");
    const auto is_it = [name = lexer.TextOf(token)](std::string_view other) {
      return types::EqualsIgnoreAsciiCase(name, other);
    };
    if (!sets && std::ranges::none_of(kOtherHints, is_it)) {
      constexpr size_t kNearBytes = 80;
      const size_t at = static_cast<size_t>(hints.data() - text.data()) + token.begin;
      const auto line = 1 + std::count(text.begin(), text.begin() + static_cast<long>(at), '\n');
      session_.diagnostics().Warn(ErrorCode::kParseError, "Optimizer hint syntax error",
                                  text.substr(at, kNearBytes), line);
      return;
    }
    if (lexer.Next().type != TokenType::kLeftParen) return;
    if (!sets) {
      for (token = lexer.Next(); token.type != TokenType::kRightParen; token = lexer.Next()) {
        if (token.type == TokenType::kEnd || token.type == TokenType::kInvalid) return;
        if (!is_it("max_execution_time")) continue;
        const std::string_view digits = lexer.TextOf(token);
        std::from_chars(digits.data(), digits.data() + digits.size(), time_limit_ms_);
      }
      continue;
    }
    const Token name = lexer.Next();
    const Token equal = lexer.Next();
    const Token value = lexer.Next();
    if (name.type != TokenType::kIdentifier || equal.type != TokenType::kEqual ||
        lexer.Next().type != TokenType::kRightParen) {
      return;
    }
    Set(runner, lexer.TextOf(name), lexer.TextOf(value));
  }
}

void HintedVariables::Set(StatementRunner& runner, std::string_view name, std::string_view value) {
  const VariableIndex index = FindVariable(name);
  if (index == kNoVariable) {
    session_.diagnostics().Warn(ErrorCode::kUnknownSystemVariable, name);
    return;
  }
  const VariableDef& def = AllVariables()[index];
  if (std::find(std::begin(kHintable), std::end(kHintable), def.name) == std::end(kHintable)) {
    session_.diagnostics().Warn(ErrorCode::kNotHintUpdatableVariable, def.name);
    return;
  }
  try {
    Arena arena;
    const std::string text = WithoutUnit(value);
    const sql::Expression* expression = sql::ParseExpression(text, {}, &arena);
    VariableValue wanted = ConvertVariable(
        session_, index, EvaluateConstant(runner, *expression, text), /*global=*/false);
    VariableValue before = session_.Variable(index);
    session_.ApplyVariable(index, std::move(wanted));
    before_.emplace_back(index, std::move(before));
  } catch (const SqlError& error) {
    session_.diagnostics().Add(types::Severity::kWarning, error);
  }
}

}  // namespace sixfold::server
