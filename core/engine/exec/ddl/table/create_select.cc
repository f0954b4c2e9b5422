// Implements CREATE TABLE ... SELECT. Each column of the query is matched by name with a declared
// column, or else appended to the table. The query's rows are then inserted in the same
// transaction.
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/check_names.h"
#include "core/engine/exec/ddl/table/encryption_option.h"
#include "core/engine/exec/ddl/table/table_builder.h"
#include "core/engine/exec/dml/insert_run.h"
#include "core/engine/exec/dml/pipeline/standalone_builder.h"
#include "core/engine/exec/statement.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/names.h"
#include "core/engine/types/result_type.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/store.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using types::DataType;
using types::TypeId;
using types::Value;

/// Returns the table column for a result column. An expression of type NULL becomes BINARY(0).
catalog::ColumnDef ColumnOf(const ResultColumn& result, uint64_t sql_mode) {
  CheckColumnName(result.name);
  catalog::ColumnDef column;
  column.name = result.name;
  column.type = plan::TypeToStore(result);
  if (column.type.id == TypeId::kNull) {
    column.type.id = TypeId::kBinary;
    column.type.collation = &types::kBinaryCollation;
    column.type.length = 0;
  }
  // In strict mode a zero date is not used as a default.
  const bool has_zero = !column.type.IsTemporal() || column.type.id == TypeId::kTime ||
                        (sql_mode & types::kSqlModeStrict) == 0;
  if (!column.type.nullable && !types::IsLargeObject(column.type) && has_zero &&
      result.original_table.empty()) {
    Arena arena;
    // As in MySQL, an expression that cannot be NULL becomes a NOT NULL column with the type's zero
    // value as its default.
    const Value zero = types::ImplicitDefault(column.type, &arena);
    types::ConversionContext conversion;
    conversion.arena = &arena;
    if (column.type.id != TypeId::kBit)
      column.default_literal = std::string(types::ToText(zero, column.type, conversion));
  }
  return column;
}

/// Copies the comment and default of a column that is selected directly from a table. Its collation
/// is marked as explicit if it was so in the source or differs from `table_collation`.
void InheritColumnAttributes(SessionContext& session, const ResultColumn& result,
                             const types::Collation* table_collation, catalog::ColumnDef* column) {
  if (result.original_table.empty()) return;
  column->collation_specified = column->type.collation != table_collation;
  txn::CatalogView& catalog = session.transaction().catalog();
  const catalog::TablePtr table =
      result.as_of ? catalog.FindTableAt(result.schema, result.original_table, *result.as_of)
                   : catalog.FindTable(result.schema, result.original_table);
  const catalog::ColumnDef* original =
      table == nullptr ? nullptr : table->FindColumn(result.original_name);
  if (original == nullptr) return;
  column->comment = original->comment;
  column->secondary_engine_attribute = original->secondary_engine_attribute;
  column->collation_specified = column->collation_specified || original->collation_specified;
  if (original->generated || original->type.id != column->type.id) return;
  if (types::IsLargeObject(column->type)) return;
  column->default_literal = original->auto_increment ? "0" : original->default_literal;
  column->default_expression = original->default_expression;
  column->default_dropped = original->default_dropped;
  column->on_update = original->on_update;
}

InsertTarget InsertTargetOf(const catalog::TablePtr& table, std::span<const int> columns,
                            sql::DuplicateHandling duplicates) {
  InsertTarget target;
  target.table = table;
  target.replace = duplicates == sql::DuplicateHandling::kReplace;
  target.ignore = duplicates == sql::DuplicateHandling::kIgnore;
  target.assigned.resize(table->columns.size());
  for (const int c : columns) {
    if (table->columns[c].generated)
      throw MakeError(ErrorCode::kNonDefaultValueForGeneratedColumn, table->columns[c].name,
                      table->name);
    target.assigned[c] = true;
  }
  return target;
}

/// Inserts the query's rows into the new table, as INSERT ... SELECT does.
class FillSink final : public ResultSink {
 public:
  /// `columns` holds the ordinal of the table column for each column of the query.
  FillSink(SessionContext& session, const catalog::TablePtr& table, std::vector<int> columns,
           sql::DuplicateHandling duplicates)
      : columns_(std::move(columns)),
        target_(InsertTargetOf(table, columns_, duplicates)),
        row_(session, table, target_.ignore),
        run_(target_, row_.builder(), /*expected_rows=*/0) {}

  void BeginRows(std::span<const ResultColumn> columns) override {
    sources_.assign(columns.begin(), columns.end());
  }

  void AddRows(const types::RowBatch& batch) override {
    for (uint32_t r = 0; r < batch.rows(); ++r) {
      run_.BeginRow();
      // Unlike INSERT, this statement reports them before it converts the values.
      row_.builder().ReportMissingDefaults();
      for (uint32_t i = 0; i < columns_.size(); ++i)
        Assign(columns_[i], batch.at(i, r), sources_[i]);
      run_.WriteRow();
    }
  }

  void EndRows() override {}
  StatementResult Finish() { return run_.Finish(/*with_info=*/true); }

 private:
  void Assign(uint32_t column, const Value& value, const ResultColumn& source) {
    if (source.source == plan::ColumnSource::kStored)
      return row_.builder().AssignColumnValue(column, value, source.type, /*several_rows=*/true);
    row_.builder().AssignValue(column, value, source.type, /*several_rows=*/true);
  }

  const std::vector<int> columns_;
  const InsertTarget target_;
  StandaloneBuilder row_;
  InsertRun run_;
  std::vector<ResultColumn> sources_;
};

}  // namespace

StatementResult CreateTableFromQuery(SessionContext& session, const sql::CreateTableStatement& tree,
                                     std::string_view text, const DdlName& name,
                                     std::span<const Parameter> parameters) {
  sql::SelectStatement select;
  select.query = tree.query;
  std::vector<DataType> types;
  for (const Parameter& parameter : parameters) types.push_back(parameter.type);
  const auto prepared = Prepare(session, select, text, types);
  prepared->ResolveAsOf(session, parameters);

  TableBuilder builder(session, name.schema, name.table);
  builder.table().collation = RequireSchema(session, name.schema)->collation;
  builder.table().temporary = tree.temporary;
  builder.UseDefaultEngine();
  builder.table().create_time_s = session.statement_time_us() / 1'000'000;
  for (const sql::TableOption& option : tree.options) builder.ApplyOption(option);
  InheritTableEncryption(session, &builder.table());
  builder.AddColumnsAndChecks(tree);
  std::vector<std::string> names;
  for (const ResultColumn& column : prepared->columns()) {
    for (const std::string& other : names) {
      if (EqualNames(other, column.name)) throw MakeError(ErrorCode::kDupFieldname, column.name);
    }
    names.push_back(column.name);
    std::vector<catalog::ColumnDef>& columns = builder.table().columns;
    const int written = builder.FindColumn(column.name);
    if (written < 0) {
      columns.push_back(ColumnOf(column, session.sql_mode()));
      InheritColumnAttributes(session, column, builder.table().collation, &columns.back());
    } else {  // Move the declared column to its position in the query.
      std::rotate(columns.begin() + written, columns.begin() + written + 1, columns.end());
    }
  }
  for (const sql::KeyDefinition* key : tree.keys) builder.AddKey(*key);
  builder.GeneratePrimaryKey();
  if (tree.partitioning != nullptr) builder.partitions().Define(session, *tree.partitioning);

  catalog::TableDef table = builder.Finish();
  RequireFreeCheckNames(session, nullptr, table);
  LinkForeignKeys(session, nullptr, table);
  const catalog::TablePtr created =
      session.transaction().catalog_writer().CreateTable(std::move(table));
  CheckOrphanedForeignKeys(session, nullptr, *created);
  if (created->temporary) prepared->IgnoreTemporaryTable(created->id);
  std::vector<int> targets;
  for (const std::string& column : names) targets.push_back(created->ColumnOrdinal(column));
  const bool strict = (session.sql_mode() & types::kSqlModeStrict) != 0 &&
                      tree.duplicates != sql::DuplicateHandling::kIgnore;
  const types::StrictScope scope(&session.diagnostics(), strict);
  try {
    FillSink sink(session, created, std::move(targets), tree.duplicates);
    session.transaction().MarkReadsForChanges();
    prepared->Execute(session, parameters, sink);
    return sink.Finish();
  } catch (const SqlError& error) {
    // Rollback removes a permanent table, but a temporary one must be dropped here.
    if (created->temporary && error.code() != ErrorCode::kLockDeadlock)
      session.transaction().catalog_writer().DropTable(*created);
    throw;
  }
}

}  // namespace sixfold::exec
