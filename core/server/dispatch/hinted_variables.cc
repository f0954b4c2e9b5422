#include "core/server/dispatch/hinted_variables.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "core/base/arena.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/hints.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_classes.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/server/dispatch/constant_expression.h"
#include "core/server/dispatch/statement_runner.h"
#include "core/server/dispatch/statements.h"
#include "core/server/session/session.h"
#include "core/server/variables/variable_ids.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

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

void WarnAboutResourceGroup(Session& session, std::string_view name) {
  if (EqualNames(name, "USR_default")) return;
  session.diagnostics().Warn(ErrorCode::kResourceGroupNotExists, name);
}

}  // namespace

HintedVariables::HintedVariables(StatementRunner& runner, Session& session,
                                 const sql::Statement& tree)
    : session_(session) {
  const auto* explain = sql::TryAs<sql::ExplainStatement>(&tree);
  const sql::OptimizerHints* hints = explain != nullptr ? explain->statement->hints : tree.hints;
  if (hints == nullptr) return;
  for (const sql::OptimizerHint& hint : hints->all) {
    if (hint.type->kind == sql::HintKind::kSetVar) {
      Set(runner, hint.names[0], hint.value);
    } else if (hint.type->kind == sql::HintKind::kMaxExecutionTime) {
      std::from_chars(hint.value.data(), hint.value.data() + hint.value.size(), time_limit_ms_);
    } else if (hint.type->kind == sql::HintKind::kResourceGroup) {
      WarnAboutResourceGroup(session, hint.names[0]);
    }
  }
}

HintedVariables::~HintedVariables() {
  // Restore in reverse order, because setting one variable may change another.
  for (auto at = previous_values_.rbegin(); at != previous_values_.rend(); ++at) {
    session_.settings().ApplyVariable(at->first, std::move(at->second));
  }
}

void HintedVariables::Set(StatementRunner& runner, std::string_view name, std::string_view value) {
  const VariableIndex index = FindVariableIn(session_.settings().engine_version(), name);
  if (index == kNoVariable) {
    session_.diagnostics().Warn(ErrorCode::kUnresolvedHintName, fmt::format("'{}'", name),
                                "SET_VAR");
    return;
  }
  const VariableDef& def = AllVariables()[index];
  if (!std::ranges::contains(kHintable, def.name)) {
    session_.diagnostics().Warn(ErrorCode::kNotHintUpdatableVariable, def.name);
    return;
  }
  try {
    Arena arena;
    const sql::Expression* expression = sql::ParseExpression(value, {}, &arena);
    VariableValue wanted = ConvertVariable(
        session_, index, EvaluateConstant(runner, *expression, value), /*global=*/false);
    VariableValue before = session_.settings().Variable(index);
    session_.settings().ApplyVariable(index, std::move(wanted));
    previous_values_.emplace_back(index, std::move(before));
  } catch (const SqlError& error) {
    if (!IsStatementError(error.code())) throw;
    session_.diagnostics().Add(types::Severity::kWarning, error);
  }
}

}  // namespace sixfold::server
