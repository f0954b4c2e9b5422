// Implements EXPLAIN for queries and DML statements: the traditional table, FORMAT=TREE,
// FORMAT=JSON and EXPLAIN ANALYZE.
#include <algorithm>

#include "core/base/clock.h"
#include "core/engine/exec/explain_json.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/parallel/parallel_query.h"
#include "core/engine/exec/plan.h"
#include "core/engine/exec/pushdown/pushed_query.h"
#include "core/engine/exec/subquery_run.h"
#include "core/engine/plan/advice/plan_advisor.h"
#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

types::DataType ExplainText(uint32_t length) {
  types::DataType type;
  type.id = types::TypeId::kVarchar;
  type.length = length;
  type.collation = &types::kUtf8mb4Collation;
  type.nullable = false;
  return type;
}

ResultColumn ExplainColumn(std::string name, types::DataType type) {
  ResultColumn column;
  column.name = std::move(name);
  column.type = std::move(type);
  return column;
}

/// Counts and discards the rows of the statement that EXPLAIN ANALYZE runs.
class CountingSink final : public ResultSink {
 public:
  void BeginRows(std::span<const ResultColumn>) override {}
  void AddRows(const types::RowBatch& batch) override { rows += batch.rows(); }
  void EndRows() override {}
  uint64_t rows = 0;
};

class ExplainPlan final : public Plan {
 public:
  StatementResult Run(Execution& execution, ResultSink& sink) const override {
    StatementResult result;
    if (!pinned_note_.empty())
      execution.session().diagnostics().Add(types::Severity::kNote, ErrorCode::kYes, pinned_note_);
    if (variable_) {
      const std::string json = ExplainJson(Blocks());
      execution.session().SetUserVariable(*variable_, types::Value::String(json),
                                          ExplainText(UINT16_MAX));
      return result;
    }
    result.has_rows = true;
    sink.BeginRows(columns);
    if (format_ == sql::ExplainFormat::kTraditional) {
      SendTable(sink, ScanNoteOf(execution));
    } else {
      types::RowBatch batch(1, 1);
      const std::string text =
          format_ == sql::ExplainFormat::kJson ? ExplainJson(Blocks()) : Tree(execution);
      batch.at(0, 0) = types::Value::String(batch.arena()->Copy(text));
      batch.set_rows(1);
      sink.AddRows(batch);
    }
    sink.EndRows();
    return result;
  }

  std::unique_ptr<Plan> inner_;
  sql::ExplainFormat format_ = sql::ExplainFormat::kTraditional;
  bool analyze_ = false;
  std::optional<std::string> variable_;  // The target of EXPLAIN INTO.
  std::string pinned_note_;
  std::string change_;  // The DML keyword, such as "INSERT". Empty for a query.

 private:
  std::vector<const QueryBlock*> Blocks() const {
    std::vector<const QueryBlock*> blocks(inner_->memory.blocks.begin(),
                                          inner_->memory.blocks.end());
    std::stable_sort(blocks.begin(), blocks.end(), [](const QueryBlock* a, const QueryBlock* b) {
      return a->select_number < b->select_number;
    });
    return blocks;
  }

  std::string RoleOf(const QueryBlock& block, size_t count) const {
    if (!change_.empty() && block.role == "SIMPLE") return change_;
    return block.role == "SIMPLE" && count > 1 ? "PRIMARY" : block.role;
  }

  /// Returns the note for a table that is read by read servers or by several threads, if it is.
  using ScanNote = std::function<std::string_view(const QueryBlock& block, std::string_view alias)>;
  ScanNote ScanNoteOf(Execution& execution) const {
    const BoundQuery* const query = inner_->parallel_candidate();
    if (query == nullptr) return [](const auto&, auto) { return ""; };
    if (std::shared_ptr pushed = pushdown::PushedQuery::Create(*query, inner_->memory, execution))
      return [pushed](const auto& block, auto alias) { return pushed->Describe(block, alias); };
    const std::shared_ptr parallel = ParallelQuery::Create(*query, inner_->memory, execution);
    return [parallel](const auto& block, auto alias) {
      return parallel && parallel->ReadsInParallel(block, alias) ? "Using parallel query" : "";
    };
  }

  void SendTable(ResultSink& sink, const ScanNote& scan_note) const {
    const auto blocks = Blocks();
    types::RowBatch batch(12, 1);
    bool any = false;
    for (size_t b = 0; b < blocks.size(); b++) {
      const QueryBlock* block = blocks[b];
      const std::string role = RoleOf(*block, blocks.size());
      if (block->steps.empty()) {
        ExplainStep none;
        none.rows = 0;
        none.extra = "No tables used";
        SendRow(sink, &batch, *block, role, none);
        any = true;
      }
      for (ExplainStep step : block->steps) {
        if (const std::string_view note = scan_note(*block, step.table); !note.empty())
          step.extra.append(step.extra.empty() ? "" : "; ").append(note);
        SendRow(sink, &batch, *block, role, step);
        any = true;
      }
      const bool last = b + 1 == blocks.size() || blocks[b + 1]->union_of != block->union_of;
      if (block->union_of != 0 && last) SendUnionResult(sink, &batch, *block, blocks);
    }
    if (any || change_.empty()) return;
    QueryBlock block;
    ExplainStep step;
    SendRow(sink, &batch, block, change_, step);
  }

  /// Sends the row (such as "UNION RESULT") for the temporary table that removes duplicates from a
  /// set operation.
  static void SendUnionResult(ResultSink& sink, types::RowBatch* batch, const QueryBlock& last,
                              const std::vector<const QueryBlock*>& blocks) {
    std::string parts = std::to_string(last.union_of);
    for (const QueryBlock* block : blocks) {
      if (block->union_of == last.union_of) parts += "," + std::to_string(block->select_number);
    }
    QueryBlock result;
    result.select_number = 0;
    ExplainStep step;
    step.table = fmt::format("<{}{}>", LowerName(last.role), parts);
    step.access = "ALL";
    step.rows = 0;
    step.extra = "Using temporary";
    SendRow(sink, batch, result, last.role + " RESULT", step);
  }

  static void SendRow(ResultSink& sink, types::RowBatch* batch, const QueryBlock& block,
                      const std::string& role, const ExplainStep& step) {
    batch->Reset();
    Arena* arena = batch->arena();
    auto text = [arena](const std::string& value) {
      return value.empty() ? types::Value::Null() : types::Value::String(arena->Copy(value));
    };
    batch->at(0, 0) =
        block.select_number == 0 ? types::Value::Null() : types::Value::Int(block.select_number);
    batch->at(1, 0) = text(role);
    batch->at(2, 0) = text(step.table);
    batch->at(3, 0) = types::Value::Null();
    batch->at(4, 0) = step.table.empty() ? types::Value::Null() : text(step.access);
    batch->at(5, 0) = text(step.possible_keys);
    batch->at(6, 0) = text(step.key);
    batch->at(7, 0) = text(step.key_length);
    batch->at(8, 0) = text(step.ref);
    const bool counted = !step.table.empty() && block.select_number != 0;
    batch->at(9, 0) =
        counted ? types::Value::Int(static_cast<int64_t>(step.rows + 0.5)) : types::Value::Null();
    batch->at(10, 0) = counted ? types::Value::Double(step.filtered) : types::Value::Null();
    batch->at(11, 0) = text(step.extra);
    batch->set_rows(1);
    sink.AddRows(*batch);
  }

  std::string Tree(Execution& execution) const {
    if (inner_->root() == nullptr) return "<not executable by iterator executor>\n";
    plan::RunProfile profile;
    if (analyze_ && change_.empty()) {  // As in MySQL, an explained statement changes no rows.
      CountingSink sink;
      Execution own(execution.environment(), Subqueries(), execution.parameters(),
                    inner_->memory.constant_count, inner_->memory.state_count);
      own.profile = &profile;
      inner_->Run(own, sink);
    }
    std::string text;
    AppendTree(*inner_->root(), 0, profile, &text);
    return text;
  }

  /// Formats the measurements of EXPLAIN ANALYZE for `node`. As in MySQL, times and row counts are
  /// averages per loop.
  std::string FormatActualStats(const PlanNode& node, const plan::RunProfile& profile,
                                bool before_filter) const {
    if (!analyze_) return "";
    const auto found = profile.find(&node);
    if (found == profile.end() || found->second.loops == 0) return " (never executed)";
    const plan::NodeProfile& measured = found->second;
    const uint64_t rows = std::max(measured.rows, before_filter ? measured.examined : 0);
    const auto loops = static_cast<double>(measured.loops);
    return fmt::format(" (actual time={:.3g}..{:.3g} rows={:.3g} loops={})",
                       static_cast<double>(measured.first_ns) / loops / 1e6,
                       static_cast<double>(measured.total_ns) / loops / 1e6,
                       static_cast<double>(rows) / loops, measured.loops);
  }

  void AppendTree(const PlanNode& node, int depth, const plan::RunProfile& profile,
                  std::string* text) const {
    const std::string condition = node.Condition();
    const std::string lines[] = {condition.empty() ? "" : "Filter: " + condition, node.Describe()};
    for (const std::string& line : lines) {
      if (line.empty()) continue;
      const bool before_filter = !condition.empty() && &line != lines;
      text->append(static_cast<size_t>(depth) * 4, ' ');
      text->append(fmt::format("-> {}  (cost={:.2f} rows={:.0f}){}\n", line, node.estimated_cost,
                               node.estimated_rows,
                               FormatActualStats(node, profile, before_filter)));
      depth++;
    }
    for (const PlanNode* child : node.children()) AppendTree(*child, depth, profile, text);
    for (const std::string& note : node.access_descriptions()) {
      text->append(static_cast<size_t>(depth) * 4, ' ');
      text->append("-> ").append(note).append("\n");
    }
  }
};

void DescribePinnedHints(const plan::PinnedHints& pinned, ExplainPlan* plan) {
  plan->pinned_note_ = "Hints from sixfold_pinned_hints: " + pinned.text;
  for (const sql::OptimizerHint& hint : pinned.hints.all) {
    for (const sql::HintedTable& table : hint.tables) {
      if (std::ranges::contains(plan->inner_->memory.aliases, table.alias)) continue;
      plan->memory.unresolved_hints.push_back(
          fmt::format("Unresolved name `{}` for pinned {} hint; use the alias that the table has "
                      "in the statement",
                      table.alias, hint.type->name));
    }
  }
}

void SetTraditionalColumns(Plan* plan) {
  constexpr std::pair<const char*, uint32_t> kTexts[] = {
      {"table", 64}, {"partitions", 1024}, {"type", 10}, {"possible_keys", 4096},
      {"key", 64},   {"key_len", 4096},    {"ref", 1024}};
  types::DataType number;
  number.id = types::TypeId::kBigInt;
  number.length = 4;
  number.is_unsigned = true;
  number.nullable = false;
  types::DataType percent;
  percent.id = types::TypeId::kDouble;
  percent.scale = 2;
  percent.length = 4;
  plan->columns.push_back(ExplainColumn("id", number));
  plan->columns.push_back(ExplainColumn("select_type", ExplainText(19)));
  for (const auto& [name, length] : kTexts) {
    plan->columns.push_back(ExplainColumn(name, ExplainText(length)));
    plan->columns.back().type.nullable = true;
  }
  number.length = 11;
  number.nullable = true;
  plan->columns.push_back(ExplainColumn("rows", number));
  plan->columns.push_back(ExplainColumn("filtered", percent));
  plan->columns.push_back(ExplainColumn("Extra", ExplainText(255)));
}

}  // namespace

std::unique_ptr<Plan> PlanExplain(SessionContext& session, const sql::Statement& tree,
                                  std::string_view text, const plan::KnownParameters& known) {
  const auto& explain = sql::As<sql::ExplainStatement>(tree);
  if (explain.statement == nullptr)
    throw MakeError(ErrorCode::kNotSupportedYet, "EXPLAIN FOR CONNECTION");
  auto plan = std::make_unique<ExplainPlan>();
  plan::KnownParameters explained = known;
  explained.is_explained = true;
  plan->inner_ = MakePlan(session, *explain.statement, text, explained);
  plan->memory.constant_count = plan->inner_->memory.constant_count;
  plan->memory.privileges = plan->inner_->memory.privileges;
  plan->memory.is_explained = true;
  plan->memory.used_tables = plan->inner_->memory.used_tables;
  plan->memory.blocks = plan->inner_->memory.blocks;
  plan->memory.unresolved_hints = plan->inner_->memory.unresolved_hints;
  plan->memory.parameter_count = plan->inner_->memory.parameter_count;
  plan->memory.volatile_plan = plan->inner_->memory.volatile_plan;
  plan->memory.session_only = plan->inner_->memory.session_only;
  if (known.advice != nullptr && known.advice->pinned != nullptr)
    DescribePinnedHints(*known.advice->pinned, plan.get());
  plan->analyze_ = explain.analyze;
  plan->format_ = explain.format;
  if (plan->format_ == sql::ExplainFormat::kDefault) {
    plan->format_ = explain.analyze ? sql::ExplainFormat::kTree : sql::ExplainFormat::kTraditional;
  }
  using Kind = sql::Statement::Kind;
  switch (explain.statement->kind) {
    case Kind::kInsert:
      plan->change_ =
          sql::As<sql::InsertStatement>(*explain.statement).replace ? "REPLACE" : "INSERT";
      break;
    case Kind::kUpdate:
      plan->change_ = "UPDATE";
      break;
    case Kind::kDelete:
      plan->change_ = "DELETE";
      break;
    default:
      break;
  }
  if (explain.into) {
    plan->variable_ = *explain.into;
  } else if (plan->format_ == sql::ExplainFormat::kTraditional) {
    SetTraditionalColumns(plan.get());
  } else {
    plan->columns.push_back(ExplainColumn("EXPLAIN", ExplainText(UINT16_MAX)));
  }
  return plan;
}

}  // namespace sixfold::exec
