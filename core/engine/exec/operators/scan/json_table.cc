// Implements JSON_TABLE. The cursor evaluates the document when it is opened, and produces its rows
// by walking the paths.
#include "core/engine/exec/functions/json/json_arguments.h"
#include "core/engine/exec/operators/node_cursors.h"
#include "core/engine/exec/operators/rows/row_store.h"
#include "core/engine/plan/physical/json_table_rows.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/store.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using plan::JsonTableColumn;
using plan::JsonTablePath;
using types::DataType;
using types::Json;
using types::JsonView;
using types::TypeId;

// Converts a JSON scalar to an SQL value. A boolean becomes an integer if the column is numeric;
// everything else becomes a string.
Value SqlValueOf(JsonView json, bool wants_number, Arena* arena, DataType* type) {
  if (wants_number && json.type() == Json::Type::kBool) {
    *type = {.id = TypeId::kBigInt};
    return Value::Int(json.integer());
  }
  *type = {.id = TypeId::kVarchar, .collation = &types::kUtf8mb4Bin};
  return Value::String(arena->Copy(types::UnquotedJson(json)));
}

class JsonTableCursor final : public Cursor {
 public:
  JsonTableCursor(const plan::JsonTableRows& op, Execution& execution)
      : op_(op), execution_(execution), batch_(op.width), rows_(op.width) {}

  void Open(const EvalContext* outer) override {
    rows_.Clear();
    next_ = 0;
    scratch_.Reset();
    EvalContext context = execution_.Context(&scratch_, outer);
    const Value document = op_.document->Eval(context);
    const std::optional<JsonView> json = ViewOfDocument(
        document, op_.document->type(), 1, "json_table", execution_.Conversion(&scratch_));
    if (!json) return;
    row_.assign(op_.width, Value::Null());
    Walk(op_.root, *json);
  }

  RowBatch* Next() override {
    if (next_ >= rows_.size()) return nullptr;
    batch_.Reset();
    uint32_t row = 0;
    for (; row < batch_.capacity() && next_ < rows_.size(); row++, next_++) {
      for (uint32_t c = 0; c < op_.width; c++) batch_.at(c, row) = rows_.row(next_)[c];
    }
    batch_.set_rows(row);
    return &batch_;
  }

 private:
  // Produces the rows of `path`, evaluated relative to `above`. Returns false if it matches
  // nothing.
  bool Walk(const JsonTablePath& path, JsonView above) {
    const types::JsonViews found = types::FindInJson(above, path.path);
    int64_t ordinal = 0;
    for (const JsonView json : found) {
      ordinal++;
      for (const JsonTableColumn& column : path.columns)
        row_[column.output] = ValueOf(column, json, ordinal);
      bool any = false;
      for (const JsonTablePath& nested : path.nested) any |= Walk(nested, json);
      if (!any) rows_.Append(row_.data());
    }
    ClearColumns(path);
    return !found.empty();
  }

  // Sets the path's columns to NULL, as they must be in the rows of its sibling paths.
  void ClearColumns(const JsonTablePath& path) {
    for (const JsonTableColumn& column : path.columns) row_[column.output] = Value::Null();
  }

  Value ValueOf(const JsonTableColumn& column, JsonView json, int64_t ordinal) {
    if (column.kind == JsonTableColumn::Kind::kOrdinality)
      return Value::Uint(static_cast<uint64_t>(ordinal));
    const types::JsonViews found = types::FindInJson(json, column.path);
    if (column.kind == JsonTableColumn::Kind::kExists)
      return ConvertToColumn(column, ViewOf(Json::Int(found.empty() ? 0 : 1)), nullptr);
    if (found.empty())
      return ApplyFallback(column, column.on_empty, ErrorCode::kMissingJsonTableValue);
    if (found.size() == 1) return ConvertToColumn(column, found[0], &column.on_error);
    if (column.type.id != TypeId::kJson)
      return ApplyFallback(column, column.on_error, ErrorCode::kWrongJsonTableValue);
    Json all = Json::Array();
    for (const JsonView item : found) all.items.push_back(item.ToTree());
    return ConvertToColumn(column, ViewOf(all), &column.on_error);
  }

  JsonView ViewOf(const Json& tree) { return JsonView(types::JsonValue(tree, &scratch_).bytes()); }

  Value ApplyFallback(const JsonTableColumn& column, const JsonTableColumn::Fallback& fallback,
                      ErrorCode error) {
    using Kind = JsonTableColumn::Fallback::Kind;
    if (fallback.kind == Kind::kError) throw MakeError(error, column.name);
    return fallback.kind == Kind::kNull ? Value::Null()
                                        : ConvertToColumn(column, ViewOf(fallback.value), nullptr);
  }

  // Converts `json` to the column's type. If it does not fit, applies the ON ERROR clause
  // `on_error`, or returns NULL if that is null.
  Value ConvertToColumn(const JsonTableColumn& column, JsonView json,
                        const JsonTableColumn::Fallback* on_error) {
    if (column.type.id == TypeId::kJson) return json.ToValue(&scratch_);
    if (json.type() == Json::Type::kNull) return Value::Null();
    ErrorCode error = ErrorCode::kWrongJsonTableValue;
    if (json.IsScalar()) {
      types::Diagnostics conditions;
      types::StoreContext store{.conversion = execution_.Conversion(&scratch_), .ignore = true};
      store.conversion.diagnostics = &conditions;
      DataType type;
      const Value value = SqlValueOf(json, column.type.IsNumeric(), &scratch_, &type);
      const Value stored = types::StoreValue(value, type, column.type, column.name, store);
      if (!conditions.HasValueCondition(types::Severity::kWarning)) return stored;
      error = ErrorCode::kJtValueOutOfRange;
    }
    return on_error != nullptr ? ApplyFallback(column, *on_error, error) : Value::Null();
  }

  const plan::JsonTableRows& op_;
  Execution& execution_;
  RowBatch batch_;
  RowStore rows_;
  std::vector<Value> row_;  // The row being built.
  Arena scratch_;
  size_t next_ = 0;
};

}  // namespace

std::unique_ptr<Cursor> MakeCursor(const plan::JsonTableRows& node, Execution& execution) {
  return std::make_unique<JsonTableCursor>(node, execution);
}

}  // namespace sixfold::exec
