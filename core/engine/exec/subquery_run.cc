#include "core/engine/exec/subquery_run.h"

#include <numeric>
#include <optional>

#include "core/engine/exec/functions/search/argument_search.h"
#include "core/engine/exec/functions/search/equality_index.h"
#include "core/engine/exec/operators/cursor.h"
#include "core/engine/exec/operators/rows/hash_index.h"
#include "core/engine/exec/operators/rows/owned_value.h"
#include "core/engine/exec/subquery_lookups.h"
#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/optimizer_switch.h"
#include "core/engine/plan/physical/plan_node.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/result_type.h"

namespace sixfold::exec {

using plan::SubqueryKind;
using types::Value;

namespace {

/// The result of the subquery for one set of outer values.
struct SubqueryResult {
  bool known = false;
  // The result of EXISTS, and the row of a scalar subquery.
  bool exists = false;
  std::vector<Value> row;
  // The rows of an IN, ANY or ALL subquery, with a hash index if they are hashable.
  std::unique_ptr<RowStore> rows;
  std::unique_ptr<HashIndex> index;
  bool has_null_row = false;
  // Narrows down the rows of IN when `index` is missing or cannot decide because of NULL values.
  uint32_t scans = 0;
  std::unique_ptr<EqualityIndex> equalities;
};

/// Returns true if comparisons with `left` follow the order of the values of type `column`.
bool ComparesInColumnOrder(const types::DataType& left, const types::DataType& column) {
  const auto is_timestamp = [](const auto& type) { return type.id == types::TypeId::kTimestamp; };
  return HashComparable(left, column) && (is_timestamp(left) || !is_timestamp(column));
}

/// Returns the least value, the greatest value and one NULL of `rows`, as far as they exist. These
/// decide a comparison with ANY or ALL.
std::unique_ptr<RowStore> ExtremesOf(const RowStore& rows, const types::DataType& type) {
  const Value *least = nullptr, *greatest = nullptr, *null = nullptr;
  for (size_t r = 0; r < rows.size(); r++) {
    const Value* value = rows.row(r);
    if (value->is_null()) {
      null = value;
      continue;
    }
    if (least == nullptr || CompareValues(*value, *least, type) < 0) least = value;
    if (greatest == nullptr || CompareValues(*value, *greatest, type) > 0) greatest = value;
  }
  auto extremes = std::make_unique<RowStore>(1);
  for (const Value* value : {least, greatest, null}) {
    if (value != nullptr) extremes->Append(value);
  }
  return extremes;
}

bool IsSameVariableValue(const Value& a, const Value& b) {
  if (a.kind() != b.kind()) return false;
  if (a.kind() == types::ValueKind::kDecimal) return (a.decimal() <=> b.decimal()) == 0;
  return a.is_null() || (HasBytes(a) ? a.bytes() == b.bytes() : a.int_value() == b.int_value());
}

class SubqueryRun final : public RunState {
 public:
  SubqueryRun(const SubqueryExpr& node, Execution& execution)
      : node_(node), execution_(execution), cursor_(NewCursor(*node.query().root, execution)) {
    types::DataType type;
    for (const std::string& name : node.query().variables)
      variables_.emplace_back(execution.session().UserVariable(name, &type));
  }

  /// Returns true if a user variable that the cached results depend on has changed.
  bool IsOutdated() const {
    if (variables_.empty() || node_.RunsForEachRow()) return false;
    types::DataType type;
    auto before = variables_.begin();
    for (const std::string& name : node_.query().variables) {
      if (!IsSameVariableValue((before++)->get(), execution_.session().UserVariable(name, &type)))
        return true;
    }
    return false;
  }

  /// Returns the result for the current outer row, from the cache if possible.
  SubqueryResult& Result(EvalContext& context) {
    const BoundQuery& query = node_.query();
    if (node_.RunsForEachRow()) {
      volatile_ = SubqueryResult();
      Compute(context, &volatile_);
      return volatile_;
    }
    if (query.outer_references.empty()) {
      if (!single_.known) Compute(context, &single_);
      return single_;
    }
    return Correlated(context);
  }

  /// Evaluates IN by index lookup while that is cheaper than reading all rows. Returns nullopt if
  /// the caller must use Result() instead.
  std::optional<Value> LookUp(EvalContext& context) {
    if (node_.probe().root == nullptr || single_.known) return std::nullopt;
    if (!lookups_) lookups_.emplace(node_, execution_);
    return lookups_->IsWorthwhile() ? std::optional(lookups_->In(context)) : std::nullopt;
  }

 private:
  static constexpr size_t kMemoLimit = 4096;
  static constexpr uint64_t kSingleRunsMin = 16;

  SubqueryResult& Correlated(EvalContext& context) {
    if (batch_rows_ != nullptr) return FromBatch(context);
    key_.clear();
    for (const OuterReference& reference : node_.query().outer_references)
      AppendKey(context, reference);
    auto [at, added] = memo_.try_emplace(key_);
    if (!added && at->second.known) return at->second;
    if (ShouldUseBatch()) {
      memo_.clear();
      LoadBatch();
      return FromBatch(context);
    }
    if (memo_.size() > kMemoLimit) {
      std::string key = key_;
      memo_.clear();
      arena_.Reset();
      at = memo_.try_emplace(std::move(key)).first;
    }
    Compute(context, &at->second);
    return at->second;
  }

  /// Counts one more run, and returns true if the runs so far have cost more than computing the
  /// results for all outer rows at once would.
  bool ShouldUseBatch() {
    const plan::SubqueryBatch& batch = node_.batch();
    if (batch.query == nullptr || ++runs_ < kSingleRunsMin) return false;
    return static_cast<double>(runs_) * std::max(1.0, node_.query().root->estimated_cost) >
           batch.query->root->estimated_cost;
  }

  void LoadBatch() {
    const plan::SubqueryBatch& batch = node_.batch();
    const auto keys = static_cast<uint32_t>(batch.keys.size());
    batch_rows_ = std::make_unique<RowStore>(keys + 1);
    std::vector<uint32_t> ordinals(keys);
    std::iota(ordinals.begin(), ordinals.end(), 1);
    batch_index_ = std::make_unique<HashIndex>(batch_rows_.get(), ordinals, batch.types);
    const std::unique_ptr<Cursor> cursor = NewCursor(*batch.query->root, execution_);
    cursor->Open(nullptr);
    std::vector<Value> row(keys + 1);
    Arena scratch;
    while (RowBatch* rows = cursor->Next()) {
      execution_.environment().CheckInterrupted();
      scratch.Reset();
      const types::ConversionContext conversion = execution_.Conversion(&scratch);
      for (uint32_t r = 0; r < rows->rows(); r++) {
        bool matches = true;  // A NULL key matches no outer row.
        row[0] = rows->at(0, r);
        for (uint32_t k = 0; k < keys; k++) {
          matches = matches && !rows->at(k + 1, r).is_null();
          row[k + 1] = ConvertToType(rows->at(k + 1, r), batch.query->columns[k + 1].type,
                                     batch.types[k], conversion);
        }
        if (!matches) continue;
        batch_rows_->Append(row.data());
        batch_index_->Add(&row[1], batch_index_->Hash(&row[1]));
      }
    }
  }

  SubqueryResult& FromBatch(EvalContext& context) {
    const plan::SubqueryBatch& batch = node_.batch();
    std::vector<Value> key(batch.keys.size());
    bool matches = true;
    for (size_t k = 0; k < key.size() && matches; k++) {
      const Value value = batch.keys[k]->Eval(context);
      matches = !value.is_null();
      key[k] = ConvertToType(value, batch.keys[k]->type(), batch.types[k],
                             execution_.Conversion(context.arena));
    }
    const uint32_t found =
        matches ? batch_index_->Find(key.data(), batch_index_->Hash(key.data())) : HashIndex::kNone;
    if (found == HashIndex::kNone) {
      // The result over no rows is the same for every unmatched outer row.
      if (!single_.known) Compute(context, &single_);
      return single_;
    }
    volatile_.exists = true;
    volatile_.row.assign(1, batch_rows_->row(found)[0]);
    return volatile_;
  }

  void AppendKey(EvalContext& context, const OuterReference& reference) {
    // The subquery's blocks are nested one level deeper than the current row.
    const EvalContext* row = &context;
    for (uint32_t level = node_.query().level - 1; level > reference.level; level--)
      row = row->outer;
    const uint32_t slot =
        reference.column != nullptr ? reference.column->slot() : reference.slot->slot();
    const Value& value = row->batch->at(slot, row->row);
    key_.push_back(static_cast<char>(value.kind()));
    if (value.kind() == types::ValueKind::kDecimal) {
      const std::string text = value.decimal().ToString();
      key_.append(text).push_back('\0');
    } else if (HasBytes(value)) {
      const uint32_t size = static_cast<uint32_t>(value.bytes().size());
      key_.append(reinterpret_cast<const char*>(&size), sizeof size).append(value.bytes());
    } else {
      const int64_t bits = value.int_value();
      key_.append(reinterpret_cast<const char*>(&bits), sizeof bits);
    }
  }

  void Compute(EvalContext& context, SubqueryResult* result) {
    RequireStack();
    EvalContext outer = context;  // Must remain valid while the cursor runs.
    cursor_->Open(&outer);
    switch (node_.kind()) {
      case plan::SubqueryKind::kExists:
        result->exists = cursor_->Next() != nullptr;
        break;
      case plan::SubqueryKind::kScalar:
        ReadRow(result);
        break;
      case plan::SubqueryKind::kIn:
        ReadAll(result);
        break;
      case plan::SubqueryKind::kQuantified: {
        ReadAll(result);
        const types::DataType& type = node_.query().columns[0].type;
        if (ComparesInColumnOrder(node_.left()[0]->type(), type) &&
            plan::IsOptimizerEnabled(execution_.environment())) {
          result->rows = ExtremesOf(*result->rows, type);
        }
        break;
      }
    }
    result->known = true;
  }

  void ReadRow(SubqueryResult* result) {
    const size_t width = node_.query().columns.size();
    result->row.assign(width, Value::Null());
    RowBatch* batch = cursor_->Next();
    if (batch == nullptr) return;
    if (batch->rows() > 1) return HandleTooManyRows(result);
    for (uint32_t c = 0; c < width; c++) result->row[c] = RetainValue(batch->at(c, 0), &arena_);
    if (cursor_->Next() != nullptr) HandleTooManyRows(result);
  }

  /// Handles a scalar subquery that returned several rows. Throws ER_SUBQUERY_NO_1_ROW (1242) or,
  /// under IGNORE, adds a warning and sets the result to NULL.
  void HandleTooManyRows(SubqueryResult* result) {
    if (!execution_.ignores_errors) throw MakeError(ErrorCode::kSubqueryNo1Row);
    execution_.environment().diagnostics().Warn(ErrorCode::kSubqueryNo1Row);
    std::fill(result->row.begin(), result->row.end(), Value::Null());
  }

  void ReadAll(SubqueryResult* result) {
    const auto width = static_cast<uint32_t>(node_.query().columns.size());
    result->rows = std::make_unique<RowStore>(width);
    std::vector<uint32_t> ordinals;
    std::vector<types::DataType> key_types;
    for (uint32_t c = 0; c < width; c++) {
      ordinals.push_back(c);
      key_types.push_back(node_.hashable()
                              ? HashType(node_.left()[c]->type(), node_.query().columns[c].type)
                              : node_.query().columns[c].type);
    }
    if (node_.hashable())
      result->index = std::make_unique<HashIndex>(result->rows.get(), ordinals, key_types);
    std::vector<Value> row(width);
    Arena scratch;
    while (RowBatch* batch = cursor_->Next()) {
      execution_.environment().CheckInterrupted();
      scratch.Reset();
      const types::ConversionContext conversion = execution_.Conversion(&scratch);
      for (uint32_t r = 0; r < batch->rows(); r++) {
        bool has_null = false;
        for (uint32_t c = 0; c < width; c++) {
          row[c] = batch->at(c, r);
          has_null = has_null || row[c].is_null();
          if (node_.hashable())
            row[c] = ConvertToType(row[c], node_.query().columns[c].type, key_types[c], conversion);
        }
        result->has_null_row = result->has_null_row || has_null;
        if (result->index == nullptr) {
          result->rows->Append(row.data());
          continue;
        }
        const uint64_t hash = result->index->Hash(row.data());
        if (result->index->Find(row.data(), hash) != HashIndex::kNone) continue;
        result->rows->Append(row.data());
        result->index->Add(row.data(), hash);
      }
    }
  }

  const SubqueryExpr& node_;
  Execution& execution_;
  std::unique_ptr<Cursor> cursor_;
  std::vector<OwnedValue> variables_;  // The values of BoundQuery::variables at the start.
  SubqueryResult single_, volatile_;
  std::unordered_map<std::string, SubqueryResult> memo_;
  std::string key_;
  Arena arena_;
  uint64_t runs_ = 0;
  std::unique_ptr<RowStore> batch_rows_;  // Null while the subquery runs once per outer row.
  std::unique_ptr<HashIndex> batch_index_;
  std::optional<SubqueryLookups> lookups_;
};

SubqueryRun& RunOf(const SubqueryExpr& node, Execution& execution) {
  auto* run = execution.state<SubqueryRun>(node.state_id());
  if (run == nullptr || run->IsOutdated()) {
    auto made = std::make_unique<SubqueryRun>(node, execution);
    run = made.get();
    execution.set_state(node.state_id(), std::move(made));
  }
  return *run;
}

/// Indexes the rows of an IN subquery that is not hashable by the comparisons that it uses.
std::unique_ptr<EqualityIndex> IndexRows(const SubqueryExpr& node, const RowStore& rows,
                                         EvalContext& context) {
  std::vector<EqualityIndex::Equality> row;
  for (const Expression* compare : node.compares()) {
    if (!IsCallOf(compare, "=")) return nullptr;
    const CallState* state = static_cast<const FunctionCall*>(compare)->state();
    row.push_back({&static_cast<const ComparisonState*>(state)->comparisons[0], Value::Null()});
  }
  auto index = std::make_unique<EqualityIndex>();
  for (size_t r = 0; r < rows.size(); r++) {
    for (size_t i = 0; i < row.size(); i++) row[i].constant = rows.row(r)[i];
    index->Add(row, context);
  }
  return index;
}

/// Returns true if the rows of an IN subquery are stored in the types that its comparisons expect.
bool StoresComparedValues(const SubqueryExpr& node) {
  for (size_t i = 0; node.hashable() && i < node.left().size(); i++) {
    const types::DataType& column = node.query().columns[i].type;
    const types::DataType stored = HashType(node.left()[i]->type(), column);
    if (stored.id != column.id && !(stored.IsInteger() && column.IsInteger()) && !stored.IsString())
      return false;
  }
  return true;
}

/// Returns the rows of an IN subquery that `values` must be compared with.
Candidates SearchRows(const SubqueryExpr& node, std::span<const Value> values,
                      SubqueryResult* result, EvalContext& context) {
  const size_t count = result->rows->size();
  if (count >= kMinIndexedAlternatives && result->scans++ == kScansBeforeIndexing &&
      StoresComparedValues(node) && plan::IsOptimizerEnabled(context.execution->environment())) {
    result->equalities = IndexRows(node, *result->rows, context);
  }
  if (result->equalities == nullptr) return Candidates(count);
  return Candidates(result->equalities->Search(values, context));
}

Value EvalIn(const SubqueryExpr& node, SubqueryRun& run, EvalContext& context) {
  if (const std::optional<Value> found = run.LookUp(context)) return *found;
  SubqueryResult& result = run.Result(context);
  const std::vector<Expression*>& left = node.left();
  if (result.rows->empty()) return Value::Bool(false);
  std::vector<Value> values(left.size());
  bool has_null = false;
  for (size_t i = 0; i < left.size(); i++) {
    values[i] = left[i]->Eval(context);
    has_null = has_null || values[i].is_null();
  }
  std::vector<Value> key = values;
  if (result.index != nullptr) {
    const types::ConversionContext conversion = context.execution->Conversion(context.arena);
    for (size_t i = 0; i < left.size(); i++) {
      const types::DataType& type = left[i]->type();
      key[i] =
          ConvertToType(values[i], type, HashType(type, node.query().columns[i].type), conversion);
    }
    if (!has_null) {
      if (result.index->Find(key.data(), result.index->Hash(key.data())) != HashIndex::kNone)
        return Value::Bool(true);
      if (!result.has_null_row) return Value::Bool(false);
    }
  }
  if (left.size() == 1 && (has_null || result.index != nullptr)) return Value::Null();
  bool unknown = false;
  const Candidates candidates = SearchRows(node, values, &result, context);
  for (size_t c = 0; c < candidates.size(); c++) {
    const Value* row = result.rows->row(candidates[c]);
    bool differs = false, null = false;
    for (size_t i = 0; i < left.size() && !differs; i++) {
      if (result.index != nullptr) {
        if (key[i].is_null() || row[i].is_null()) {
          null = true;
        } else {
          differs = CompareValues(key[i], row[i],
                                  HashType(left[i]->type(), node.query().columns[i].type)) != 0;
        }
        continue;
      }
      const Value equal = ComparePair(node.compares()[i], values[i], row[i], context);
      if (equal.is_null()) {
        null = true;
      } else if (!IsTrue(equal)) {
        differs = true;
      }
    }
    if (differs) continue;
    if (!null) return Value::Bool(true);
    unknown = true;
  }
  return unknown ? Value::Null() : Value::Bool(false);
}

Value EvalQuantified(const SubqueryExpr& node, SubqueryRun& run, EvalContext& context) {
  SubqueryResult& result = run.Result(context);
  const std::vector<Expression*>& left = node.left();
  std::vector<Value> values(left.size());
  for (size_t i = 0; i < left.size(); i++) values[i] = left[i]->Eval(context);
  bool unknown = false;
  for (size_t r = 0; r < result.rows->size(); r++) {
    bool holds = true, null = false;
    for (size_t i = 0; i < left.size(); i++) {
      const Value outcome =
          ComparePair(node.compares()[i], values[i], result.rows->row(r)[i], context);
      if (outcome.is_null()) {
        null = true;
      } else if (!IsTrue(outcome)) {
        holds = false;
      }
    }
    if (holds && null) {
      unknown = true;
    } else if (holds != node.all()) {
      return Value::Bool(!node.all());
    }
  }
  return unknown ? Value::Null() : Value::Bool(node.all());
}

class QueryRunner final : public plan::SubqueryRunner {
 public:
  Value Eval(const SubqueryExpr& node, EvalContext& context) override;
};

Value QueryRunner::Eval(const SubqueryExpr& node, EvalContext& context) {
  SubqueryRun& run = RunOf(node, *context.execution);
  switch (node.kind()) {
    case plan::SubqueryKind::kScalar:
      return RetainValue(run.Result(context).row[node.column()], context.arena);
    case plan::SubqueryKind::kExists:
      return Value::Bool(run.Result(context).exists);
    case plan::SubqueryKind::kIn:
      return EvalIn(node, run, context);
    case plan::SubqueryKind::kQuantified:
      return EvalQuantified(node, run, context);
  }
  return Value::Null();
}

}  // namespace

plan::SubqueryRunner& Subqueries() {
  static QueryRunner runner;
  return runner;
}

std::vector<Value> InValues(const SubqueryExpr& node, EvalContext& context, types::DataType* type) {
  SubqueryResult& result = RunOf(node, *context.execution).Result(context);
  const types::DataType& column = node.query().columns[0].type;
  *type = node.hashable() ? HashType(node.left()[0]->type(), column) : column;
  std::vector<Value> values;
  for (size_t r = 0; r < result.rows->size(); r++) values.push_back(result.rows->row(r)[0]);
  return values;
}

}  // namespace sixfold::exec
