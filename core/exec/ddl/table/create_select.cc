// Implements CREATE TABLE ... SELECT. Each column of the query is matched by name with a declared
// column, or else appended to the table. The query's rows are then inserted in the same
// transaction.
#include "core/exec/ddl/alter/row_completion.h"
#include "core/exec/ddl/ddl_internal.h"
#include "core/exec/ddl/table/check_names.h"
#include "core/exec/ddl/table/default_value.h"
#include "core/exec/ddl/table/table_builder.h"
#include "core/exec/statement.h"
#include "core/plan/session_context.h"
#include "core/txn/catalog/catalog_view.h"
#include "core/txn/catalog/catalog_writer.h"
#include "core/txn/encoding/duplicate_text.h"
#include "core/txn/table/table_writer.h"
#include "core/txn/transaction.h"
#include "core/types/error/diagnostics.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"
#include "core/types/metadata.h"
#include "core/types/result_type.h"
#include "core/types/sql_mode.h"
#include "core/types/store.h"
#include "core/types/temporal/time_zone.h"
#include "core/types/text/collation.h"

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

/// Inserts the query's rows into the new table.
class FillSink final : public ResultSink {
 public:
  FillSink(SessionContext& session, const catalog::TablePtr& table, std::vector<int> targets,
           sql::DuplicateHandling duplicates)
      : session_(session),
        table_(table),
        targets_(std::move(targets)),
        duplicates_(duplicates),
        writer_(session.transaction().NewWriter(table)),
        completion_(session, table),
        row_(table->columns.size()) {
    for (const catalog::ColumnDef& column : table->columns)
      computed_.push_back(HasComputedDefault(column));
    for (const int target : targets_) computed_[target] = false;
  }

  void BeginRows(std::span<const ResultColumn> columns) override {
    types_.assign(columns.begin(), columns.end());
  }

  void AddRows(const types::RowBatch& batch) override {
    Arena arena;
    types::StoreContext store;
    store.conversion.sql_mode = session_.sql_mode();
    store.conversion.time_zone = types::TimeZone::Find(session_.time_zone());
    if (store.conversion.time_zone == nullptr)
      store.conversion.time_zone = &types::TimeZone::System();
    store.conversion.statement_time_us = session_.statement_time_us();
    store.conversion.diagnostics = &session_.diagnostics();
    store.conversion.arena = &arena;
    store.ignore = duplicates_ == sql::DuplicateHandling::kIgnore;
    for (uint32_t r = 0; r < batch.rows(); ++r) {
      session_.diagnostics().set_row(++rows_);
      for (size_t c = 0; c < row_.size(); ++c) {
        const catalog::ColumnDef& column = table_->columns[c];
        if (column.auto_increment)
          row_[c] = Value::Uint(session_.transaction().ReserveAutoIncrement(*table_, 1, 1, 1));
        else if (!computed_[c] && !column.generated)
          row_[c] = ValueForExistingRows(session_, column, &arena);
      }
      for (size_t c = 0; c < targets_.size(); ++c)
        Store(batch.at(static_cast<uint32_t>(c), r), c, store);
      if (completion_.needed()) completion_.Complete(row_, computed_);
      Insert(&arena);
    }
  }

  void EndRows() override {}
  uint64_t rows() const { return inserted_; }

 private:
  void Store(const Value& value, size_t from, const types::StoreContext& store) {
    const int to = targets_[from];
    const catalog::ColumnDef& column = table_->columns[to];
    if (value.is_null()) {
      if (!column.type.nullable && !column.auto_increment)
        throw MakeError(ErrorCode::kBadNullError, column.name);
      if (!column.auto_increment) row_[to] = value;
      return;
    }
    row_[to] = types::StoreValue(value, types_[from].type, column.type, column.name, store);
  }

  void Insert(Arena* arena) {
    const txn::WriteResult written = writer_->Insert(row_, arena);
    if (written.ok) {
      ++inserted_;
      return;
    }
    if (duplicates_ == sql::DuplicateHandling::kReplace) {
      writer_->Delete(written.existing, written.existing_row_id, arena);
      return Insert(arena);
    }
    const catalog::IndexDef& index = table_->indexes[written.duplicate_index];
    const std::string text =
        txn::DuplicateText(*table_, index, row_, types::TimeZone::Find(session_.time_zone()));
    if (duplicates_ != sql::DuplicateHandling::kIgnore)
      throw MakeError(ErrorCode::kDupEntry, text, table_->name + "." + index.name);
    session_.diagnostics().Warn(ErrorCode::kDupEntry, text, table_->name + "." + index.name);
  }

  SessionContext& session_;
  catalog::TablePtr table_;
  std::vector<int> targets_;
  sql::DuplicateHandling duplicates_;
  std::unique_ptr<txn::TableWriter> writer_;
  RowCompletion completion_;
  std::vector<bool> computed_;  // By ordinal, true if the DEFAULT expression supplies the value.
  std::vector<Value> row_;
  std::vector<ResultColumn> types_;
  uint64_t rows_ = 0, inserted_ = 0;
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
  builder.AddColumnsAndChecks(tree);
  std::vector<std::string> names;
  for (const ResultColumn& column : prepared->columns()) {
    for (const std::string& other : names) {
      if (SameName(other, column.name)) throw MakeError(ErrorCode::kDupFieldname, column.name);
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
  uint64_t rows = 0;
  try {
    FillSink sink(session, created, std::move(targets), tree.duplicates);
    session.transaction().MarkReadsForChanges();
    prepared->Execute(session, parameters, sink);
    rows = sink.rows();
  } catch (const SqlError& error) {
    // Rollback removes a permanent table, but a temporary one must be dropped here.
    if (created->temporary && error.code() != ErrorCode::kLockDeadlock)
      session.transaction().catalog_writer().DropTable(*created);
    throw;
  }
  return {.affected_rows = rows, .info = FormatError(ErrorCode::kInsertInfo, rows, 0, 0)};
}

}  // namespace sixfold::exec
