#include "core/engine/plan/bind/from/json_table_binder.h"

#include "core/engine/catalog/type_builder.h"
#include "core/engine/plan/bind/expression/expression_binder.h"
#include "core/engine/plan/bind/from/derived_table_binder.h"
#include "core/engine/plan/bind/state/scope_tables.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/physical/json_table_rows.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/expression.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

namespace {

types::JsonPath PathOf(const sql::Expression& written) {
  types::JsonPath path;
  size_t error_at;
  if (!types::ParseJsonPath(sql::As<sql::Literal>(written).text, &path, &error_at))
    throw MakeError(ErrorCode::kInvalidJsonPath, error_at);
  return path;
}

JsonTableColumn::Fallback FallbackOf(const sql::JsonFallback& written, std::string_view column) {
  using Kind = JsonTableColumn::Fallback::Kind;
  JsonTableColumn::Fallback fallback;
  if (written.kind == sql::JsonFallbackKind::kError) fallback.kind = Kind::kError;
  if (written.kind != sql::JsonFallbackKind::kDefault) return fallback;
  fallback.kind = Kind::kDefault;
  const auto* literal = sql::TryAs<sql::Literal>(written.value);
  std::string error;
  size_t error_at;
  if (literal == nullptr || literal->type != sql::LiteralType::kString ||
      !types::ParseJson(literal->text, &fallback.value, &error, &error_at)) {
    throw MakeError(ErrorCode::kInvalidDefault, std::string(column));
  }
  return fallback;
}

types::DataType OrdinalityType() {
  return {.id = types::TypeId::kInt, .is_unsigned = true, .length = 10};
}

// Collects the columns of a path and of its nested paths, in the order in which they are written.
class ColumnReader {
 public:
  ColumnReader(const types::Collation* collation, std::vector<OutputColumn>* columns)
      : collation_(collation), columns_(columns) {}

  void Read(const sql::List<sql::JsonTableColumn*>& written, JsonTablePath* path) {
    RequireStack();
    for (const sql::JsonTableColumn* column : written) {
      if (column->kind != sql::JsonColumnKind::kNested) {
        path->columns.push_back(Column(*column));
        continue;
      }
      JsonTablePath& nested = path->nested.emplace_back();
      nested.path = PathOf(*column->path);
      Read(column->nested, &nested);
    }
  }

 private:
  JsonTableColumn Column(const sql::JsonTableColumn& written) {
    JsonTableColumn column;
    column.name = std::string(written.name);
    column.output = static_cast<uint32_t>(columns_->size());
    if (written.kind == sql::JsonColumnKind::kOrdinality) {
      column.kind = JsonTableColumn::Kind::kOrdinality;
      column.type = OrdinalityType();
    } else {
      column.kind = written.kind == sql::JsonColumnKind::kExistsPath
                        ? JsonTableColumn::Kind::kExists
                        : JsonTableColumn::Kind::kPath;
      column.type = catalog::BuildType(written.type, {written.name, collation_});
      column.path = PathOf(*written.path);
      column.on_empty = FallbackOf(written.on_empty, written.name);
      column.on_error = FallbackOf(written.on_error, written.name);
    }
    column.type.nullable = true;
    OutputColumn& output = columns_->emplace_back();
    output.type = output.info.type = column.type;
    output.info.source = ColumnSource::kStored;
    output.info.name = output.info.original_name = column.name;
    return column;
  }

  const types::Collation* collation_;
  std::vector<OutputColumn>* columns_;
};

}  // namespace

JsonTableBinder::JsonTableBinder(BindState& state, ExpressionBinder& expressions,
                                 DerivedTableBinder& derived_tables)
    : state_(state), expressions_(expressions), derived_tables_(derived_tables) {}

void JsonTableBinder::BindJsonTable(const sql::JsonTable& json, Scope* scope, JoinNest* nest) {
  auto bound = std::make_shared<BoundQuery>();
  const uint32_t saved_level = state_.position.level;
  state_.position.level = bound->level = scope->block->level + 1;
  state_.nesting.open_queries.push_back({state_.position.level, bound.get()});
  auto* inner = state_.arena()->New<Scope>();
  inner->parent = scope;
  inner->block = &bound->blocks.emplace_back();
  inner->block->level = state_.position.level;
  inner->ctes = scope->ctes;
  std::vector<FromColumn> joined_so_far = ExposeAllColumns(scope);
  Expression* document = Scalar(expressions_.BindIn(*json.document, inner, Clause::kOn));
  scope->columns = std::move(joined_so_far);
  JsonTablePath root;
  root.path = PathOf(*json.path);
  ColumnReader(state_.session.connection_collation(), &bound->columns).Read(json.columns, &root);
  bound->root = state_.arena()->New<JsonTableRows>(document, std::move(root),
                                                   static_cast<uint32_t>(bound->columns.size()));
  state_.nesting.open_queries.pop_back();
  state_.position.level = saved_level;
  const bool lateral = !bound->outer_references.empty();
  derived_tables_.AddDerived(std::move(bound), "", json.alias, {}, scope, nest, lateral,
                             state_.NewState());
}

}  // namespace sixfold::plan
