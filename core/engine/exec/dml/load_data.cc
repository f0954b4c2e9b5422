// Implements LOAD DATA and LOAD XML, which insert the records of a server file, a client file
// (LOCAL) or objects in S3 into a table.
#include <algorithm>
#include <utility>

#include "core/engine/exec/dml/change_privileges.h"
#include "core/engine/exec/dml/copied_field.h"
#include "core/engine/exec/dml/insert_run.h"
#include "core/engine/exec/dml/load_reader.h"
#include "core/engine/exec/dml/load_xml_reader.h"
#include "core/engine/exec/dml/view_target.h"
#include "core/engine/exec/file_format.h"
#include "core/engine/exec/functions/registry.h"
#include "core/engine/exec/plan.h"
#include "core/engine/exec/server_files.h"
#include "core/engine/plan/bind/binder.h"
#include "core/engine/plan/bind/named_partitions.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/services/object_storage.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/missing_table.h"
#include "core/engine/types/enum_members.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"
#include "core/engine/types/store.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

namespace {

/// Reads the client's file for LOAD DATA LOCAL in chunks.
class ClientFile {
 public:
  ClientFile(SessionContext& session, std::string_view name) : session_(session), name_(name) {}

  /// Returns the next chunk, or an empty string at the end of the file.
  std::string Next() {
    sending_ = false;  // Remains false if the read throws.
    std::string piece = session_.ReadLocalInfile(name_, !std::exchange(requested_, true));
    sending_ = !piece.empty();
    return piece;
  }
  /// Discards the rest of the file. The client does not read a reply, even an error, until it has
  /// sent the whole file.
  void SkipRest() {
    while (sending_) Next();
  }

 private:
  SessionContext& session_;
  const std::string_view name_;
  bool requested_ = false;
  bool sending_ = false;
};

class LoadDataPlan final : public Plan {
 public:
  StatementResult Run(Execution& execution, ResultSink&) const override {
    if (s3_source_ != sql::S3Source::kNone) return LoadObjects(execution);
    if (!local_) {
      ServerFileReader file(ServerFilePath(execution.session(), file_));
      return LoadFile(execution, [&] { return file.Next(); });
    }
    ClientFile file(execution.session(), file_);
    try {
      return LoadFile(execution, [&] { return file.Next(); });
    } catch (...) {
      file.SkipRest();
      throw;
    }
  }

  InsertTarget target_;
  sql::FileFormat format_;
  bool is_xml_ = false;
  std::string xml_row_tag_ = "<row>";
  std::string file_;
  bool local_ = true;
  bool copies_values_ = false;  // See copied_field.h.
  sql::S3Source s3_source_ = sql::S3Source::kNone;
  uint64_t ignore_lines_ = 0;
  struct Field {
    uint32_t column = UINT32_MAX;  // UINT32_MAX if the field is read into a user variable.
    std::string variable;
    std::string name;  // The name as written, which LOAD XML matches against the file.
  };
  std::vector<Field> fields_;
  std::vector<size_t> widths_;  // The width of each field in the fixed-row format.
  std::vector<std::pair<uint32_t, Expression*>> assignments_;
  types::DataType text_type_;

 private:
  StatementResult LoadFile(Execution& execution, const std::function<std::string()>& more) const {
    bool opened = false;
    return Load(
        execution, [&] { return !std::exchange(opened, true); }, more);
  }

  StatementResult LoadObjects(Execution& execution) const {
    plan::ObjectStorage* storage = execution.session().object_storage();
    if (storage == nullptr) throw MakeError(ErrorCode::kNotSupportedYet, "LOAD DATA FROM S3");
    const std::unique_ptr<plan::ObjectImport> objects = storage->BeginImport(file_, s3_source_);
    StatementResult result = Load(
        execution, [&] { return objects->NextObject(); }, [&] { return objects->Read(); });
    // Loading a temporary table does not change the volume, so that it also works on a reader.
    if (!target_.table->temporary) objects->RecordHistory();
    return result;
  }

  /// Loads a sequence of files. `next_file` advances to the next one or returns false, and `more`
  /// returns the next chunk of the current one.
  StatementResult Load(Execution& execution, const std::function<bool()>& next_file,
                       const std::function<std::string()>& more) const {
    SessionContext& session = execution.session();
    RowBuilder row_builder(*target_.program, execution, target_.ignore);
    InsertRun run(target_, row_builder, /*expected_rows=*/0);
    row_builder.AllowMissingDefaults();
    if (copies_values_) row_builder.SkipSessionDependentChecks();
    uint64_t records = 0;
    while (next_file()) InsertRecords(*NewReader(more), run, session, &records);
    StatementResult result = run.Finish(false);
    result.insert_id = 0;  // MySQL reports none, although it sets LAST_INSERT_ID().
    const uint64_t deleted = run.deleted();
    const uint64_t skipped = records - (result.affected_rows - deleted);
    result.info = fmt::format("Records: {}  Deleted: {}  Skipped: {}  Warnings: {}", records,
                              deleted, skipped, session.diagnostics().total());
    return result;
  }

  /// Inserts the records of one file, and adds their number to `*records`.
  void InsertRecords(LoadReader& reader, InsertRun& run, SessionContext& session,
                     uint64_t* records) const {
    for (uint64_t i = 0; i < ignore_lines_ && !reader.AtEnd(); i++) reader.SkipRecord();
    const uint64_t earlier_records = *records;
    std::vector<LoadField> fields;
    while (reader.NextRecord(&fields)) {
      if (++*records % 256 == 0) session.CheckInterrupted();
      run.BeginRow();
      SetFields(run, session, fields, *records);
      for (const auto& [column, value] : assignments_) {
        if (value == nullptr) {
          run.row_builder().AssignDefault(column);
        } else {
          run.row_builder().Assign(column, value, true);
        }
      }
      run.WriteRow();
    }
    if (const auto truncation = reader.DescribeTruncation()) {
      throw SqlError(
          ErrorCode::kErrorOnRead, "HY000",
          fmt::format(
              "Error reading file '{}': {} (records read: {}). Check that the file is complete",
              file_, *truncation, *records - earlier_records));
    }
  }

  std::unique_ptr<LoadReader> NewReader(std::function<std::string()> more) const {
    if (!is_xml_)
      return std::make_unique<LoadDataReader>(format_, *text_type_.collation->charset, widths_,
                                              std::move(more));
    std::vector<std::string> names;
    for (const Field& field : fields_) names.push_back(field.name);
    return std::make_unique<LoadXmlReader>(xml_row_tag_, std::move(names), std::move(more));
  }

  void SetFields(InsertRun& run, SessionContext& session, const std::vector<LoadField>& fields,
                 uint64_t record) const {
    std::vector<uint32_t> not_null;  // The NOT NULL columns whose fields are NULL or missing.
    for (size_t i = 0; i < fields_.size(); i++) {
      const bool missing = i >= fields.size();
      const bool is_null = missing || fields[i].is_null;
      const types::Value value =
          is_null ? types::Value::Null()
                  : types::Value::String(run.row_builder().arena()->Copy(fields[i].text));
      if (fields_[i].column == UINT32_MAX) {
        session.SetUserVariable(fields_[i].variable, value, text_type_);
        continue;
      }
      if (missing) ReportDataError(session, MakeError(ErrorCode::kWarnTooFewRecords, record));
      if (copies_values_) {
        SetCopiedField(run.row_builder(), fields_[i].column,
                       is_null ? std::nullopt : std::optional(value.bytes()));
      } else if (!is_null || run.row_builder().nulls_allowed()) {
        run.row_builder().AssignValue(fields_[i].column, value, text_type_, true);
      } else if (!SetEmpty(run.row_builder(), fields_[i], missing)) {
        not_null.push_back(fields_[i].column);
      }
    }
    for (const uint32_t c : not_null)
      ReportDataError(session, MakeError(ErrorCode::kWarnNullToNotnull,
                                         target_.table->columns[c].name, record));
    if (fields.size() > fields_.size())
      ReportDataError(session, MakeError(ErrorCode::kWarnTooManyRecords, record));
  }

  /// Assigns the column of a field that is NULL or is missing at the end of a line. For a missing
  /// field, a column that has a default gets its empty or zero value rather than NULL or the
  /// default. Returns false if the column is NOT NULL and the caller must report that.
  bool SetEmpty(RowBuilder& row_builder, const Field& field, bool missing) const {
    const catalog::ColumnDef& def = target_.table->columns[field.column];
    if (def.type.id == types::TypeId::kTimestamp && !def.type.nullable) {
      row_builder.AssignCurrentTimestamp(field.column);
      return true;
    }
    const bool has_default = def.default_literal || def.default_expression;
    if (def.auto_increment || (def.type.nullable && !(missing && has_default))) {
      row_builder.column(field.column) = types::Value::Null();
      return true;
    }
    row_builder.column(field.column) = row_builder.EmptyValue(field.column);
    return def.type.nullable;
  }

  /// Throws `error` in strict mode, unless the statement ignores errors. Otherwise adds it as a
  /// warning.
  void ReportDataError(SessionContext& session, const SqlError& error) const {
    const bool strict = (session.sql_mode() & types::kSqlModeStrict) != 0;
    if (strict && !target_.ignore) throw error;
    session.diagnostics().Add(types::Severity::kWarning, error.code(), error.message());
  }
};

void FindWidths(LoadDataPlan* plan) {
  const sql::FileFormat& format = plan->format_;
  if (format.fields_enclosed.size() > 1 || format.fields_escaped.size() > 1)
    throw MakeError(ErrorCode::kWrongFieldTerminators);
  plan->widths_.resize(plan->fields_.size());
  if (!HasFixedRows(format)) return;
  size_t row_bytes = 0;
  for (size_t i = 0; i < plan->fields_.size(); i++) {
    const uint32_t column = plan->fields_[i].column;
    if (column == UINT32_MAX) throw MakeError(ErrorCode::kLoadFromFixedSizeRowsToVar);
    row_bytes += plan->widths_[i] = FixedWidthOf(plan->target_.table->columns[column].type);
  }
  // Rows of zero bytes would never reach the end of the file.
  if (row_bytes == 0) throw MakeError(ErrorCode::kWrongFieldTerminators);
}

/// Returns the base table to load into, and the columns that the statement can refer to. Sets
/// `*view` if the statement names a view.
ViewTarget FindLoadTarget(SessionContext& session, const sql::TableName& name, Binder& binder,
                          catalog::ViewPtr* view) {
  const std::string schema(name.schema.empty() ? std::string_view(session.current_schema())
                                               : name.schema);
  if (schema.empty()) throw MakeError(ErrorCode::kNoDbError);
  ViewTarget target;
  binder.privileges().RequireTableVisible("INSERT", schema, name.table);
  target.table = binder.tables().FindTable(schema, name.table, name.table, /*writes=*/true);
  if (target.table != nullptr) {
    binder.memory().UseTable(schema, name.table, *target.table, name.table, /*writes=*/true);
    target.alias = target.table->name;
    for (uint32_t c = 0; c < target.table->columns.size(); c++) {
      const catalog::ColumnDef& column = target.table->columns[c];
      if (!column.hidden) target.columns.push_back({column.name, c});
    }
    return target;
  }
  *view = session.transaction().catalog().FindView(schema, name.table);
  if (*view == nullptr) {
    session.RequirePrivilege("INSERT", schema, name.table, "");
    txn::ThrowMissingTable(session.transaction().catalog(), schema, name.table);
  }
  binder.tables().UseView(**view, name.table);
  target = FindViewTarget(binder, *view, /*outer_check=*/false, /*depth=*/0);
  if (target.table == nullptr) throw MakeError(ErrorCode::kNonUpdatableTable, name.table, "LOAD");
  const catalog::TableDef& table = *target.table;
  binder.memory().UseTable(table.schema, table.name, table, "", /*writes=*/true);
  return target;
}

void RejectComputedColumns(const sql::LoadDataStatement& load, const ViewTarget& view) {
  if (load.targets.empty() && !view.computed.empty())
    view.RequireStored(view.computed.front().name);
  for (const sql::Expression* target : load.targets) {
    if (const auto* name = sql::TryAs<sql::ColumnReference>(target))
      view.RequireStored(name->column);
  }
  for (const sql::Assignment& assignment : load.assignments)
    view.RequireStored(assignment.column->column);
}

/// Binds the target table or view and returns the columns that can be loaded.
std::vector<ViewTarget::Column> BindLoadTarget(SessionContext& session,
                                               const sql::LoadDataStatement& load,
                                               LoadDataPlan* plan, Binder& binder) {
  catalog::ViewPtr view;
  const ViewTarget found = FindLoadTarget(session, load.table, binder, &view);
  const catalog::TablePtr& table = found.table;
  TargetPrivileges privileges(binder, *table, found);
  privileges.RequireOnTable("INSERT");
  plan->target_.table = table;
  plan->target_.stores = found.stores;
  if (!load.partitions.empty()) plan->target_.stores = plan::StoresOf(*table, load.partitions);
  plan->target_.replace = load.duplicates == sql::DuplicateHandling::kReplace;
  if (plan->target_.replace) privileges.RequireOnTable("DELETE");
  // LOCAL implies IGNORE, because the server cannot stop the client's file transfer.
  plan->target_.ignore =
      !plan->target_.replace && (load.local || load.duplicates == sql::DuplicateHandling::kIgnore);
  plan->target_.program = NewRowProgram(binder, table, found.alias);
  plan->target_.assigned.assign(table->columns.size(), false);
  if (view != nullptr) {
    RejectComputedColumns(load, found);
    plan->target_.program->through = view;
    AddViewChecks(binder, *view, found, plan->target_.program);
    if (plan->target_.replace) AddReplaceFilters(binder, view, plan->target_.program);
    ExposeViewColumns(binder, found, plan->target_.program);
  }
  return found.columns;
}

void BindLoadFile(SessionContext& session, const sql::LoadDataStatement& load, LoadDataPlan* plan) {
  plan->local_ = load.local;
  plan->copies_values_ =
      load.charset == "binary" && session.UnsignedVariable("pseudo_replica_mode") != 0;
  plan->s3_source_ = load.s3_source;
  plan->format_ = load.format;
  plan->is_xml_ = load.xml;
  if (!load.xml_row_tag.empty()) plan->xml_row_tag_ = std::string(load.xml_row_tag);
  plan->file_ = std::string(load.file);
  plan->ignore_lines_ = load.ignore_lines;
  plan->text_type_.id = types::TypeId::kVarchar;
  types::DataType type;
  Arena arena;
  const types::Value database =
      session.SystemVariable("collation_database", plan::VariableScope::kSession, &type, &arena);
  const types::Collation* collation =
      database.is_string() ? types::FindCollation(database.bytes()) : nullptr;
  plan->text_type_.collation = collation != nullptr ? collation : &types::kUtf8mb4Collation;
  if (!load.charset.empty()) {
    const types::Charset* charset = types::FindCharset(load.charset);
    if (charset == nullptr)
      throw MakeError(ErrorCode::kUnknownCharacterSet, std::string(load.charset));
    plan->text_type_.collation = &types::DefaultCollation(*charset);
  }
}

/// Gives the variables that receive fields the type of a field, as MySQL does. The SET clause would
/// otherwise convert the fields to the types that the variables had before the statement.
void DeclareFieldVariables(SessionContext& session, const sql::LoadDataStatement& load,
                           const types::DataType& text_type) {
  if (load.assignments.empty()) return;
  for (const sql::Expression* target : load.targets) {
    if (const auto* variable = sql::TryAs<sql::UserVariable>(target))
      session.SetUserVariable(variable->name, types::Value::Null(), text_type);
  }
}

void BindLoadFields(const sql::LoadDataStatement& load,
                    const std::vector<ViewTarget::Column>& columns, LoadDataPlan* plan,
                    Binder& binder) {
  const catalog::TablePtr& table = plan->target_.table;
  const RowProgram& program = *plan->target_.program;
  auto column_of = [&](std::string_view name) {
    const auto found = std::ranges::find_if(
        columns, [name](const auto& column) { return EqualNames(column.name, name); });
    if (found == columns.end())
      throw MakeError(ErrorCode::kBadFieldError, std::string(name), "field list");
    plan->target_.assigned[found->ordinal] = true;
    return found->ordinal;
  };
  for (const sql::Expression* target : load.targets) {
    if (const auto* variable = sql::TryAs<sql::UserVariable>(target)) {
      const std::string name(variable->name);
      plan->fields_.push_back({UINT32_MAX, LowerName(name), name});
    } else {
      const std::string name(sql::As<sql::ColumnReference>(*target).column);
      plan->fields_.push_back({column_of(name), "", name});
    }
  }
  if (load.targets.empty()) {
    for (const ViewTarget::Column& column : columns) {
      const catalog::ColumnDef& def = table->columns[column.ordinal];
      if (!def.generated && (!def.invisible || program.through != nullptr))
        plan->fields_.push_back({column_of(column.name), "", column.name});
    }
  }
  for (const sql::Assignment& assignment : load.assignments) {
    const uint32_t column = column_of(assignment.column->column);
    const auto* keyword = sql::TryAs<sql::Default>(assignment.value);
    const bool is_default = keyword != nullptr && keyword->column == nullptr;
    plan->assignments_.push_back(
        {column,
         is_default ? nullptr
                    : binder.expressions().BindScalarIn(
                          *assignment.value, plan->target_.program->scope, plan::Clause::kSelect)});
  }
}

}  // namespace

std::unique_ptr<Plan> PlanLoadData(SessionContext& session, const sql::Statement& tree,
                                   std::string_view text, const plan::KnownParameters& known) {
  auto plan = std::make_unique<LoadDataPlan>();
  Binder binder(session, BuiltinFunctions(), plan->memory, known, text);
  binder.state().assigned_variables =
      plan::AssignedVariables::All();  // Fields can be read into variables.
  const auto& load = sql::As<sql::LoadDataStatement>(tree);
  const std::vector<ViewTarget::Column> columns = BindLoadTarget(session, load, plan.get(), binder);
  BindLoadFile(session, load, plan.get());
  DeclareFieldVariables(session, load, plan->text_type_);
  BindLoadFields(load, columns, plan.get(), binder);
  FindWidths(plan.get());
  AssignRowSlots(plan->target_.program);
  return plan;
}

}  // namespace sixfold::exec
