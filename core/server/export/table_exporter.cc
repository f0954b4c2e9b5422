#include "core/server/export/table_exporter.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "core/engine/exec/ddl.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/metadata.h"
#include "core/server/export/csv_encoder.h"

namespace sixfold::server {
namespace {

/// Returns the number of rows to read at once. Only large objects make a row longer than 64 KiB.
uint32_t ExportBatchRows(const catalog::TableDef& table) {
  const auto is_large = [](const catalog::ColumnDef& column) {
    using enum types::TypeId;
    const types::TypeId id = column.type.id;
    return id == kMediumText || id == kLongText || id == kMediumBlob || id == kLongBlob ||
           id == kJson || id == kGeometry;
  };
  return std::ranges::any_of(table.columns, is_large) ? 1 : 128;
}

nlohmann::ordered_json ManifestColumn(const catalog::ColumnDef& column) {
  return {{"name", column.name},
          {"mysql_type", types::ColumnTypeText(column.type)},
          {"athena_type", AthenaTypeOf(column.type)},
          {"form", CsvFormOf(column.type)},
          {"nullable", column.type.nullable},
          {"generated", column.generated.has_value()}};
}

}  // namespace

TableExporter::TableExporter(storage::VolumeReader& volume, Clock& clock,
                             ExportDestination& destination, ExportOptions options,
                             Progress progress)
    : destination_(destination),
      options_(std::move(options)),
      progress_(std::move(progress)),
      transactions_(volume, clock) {}

StatusOr<nlohmann::ordered_json> TableExporter::Run() {
  std::string subject = "the catalog";
  try {
    transaction_ = transactions_.Begin({.read_only = true});
    transaction_->BeginStatement();
    ASSIGN_OR_RETURN(const auto tables, SelectTables());
    for (const auto& table : tables)
      estimated_rows_ += transaction_->catalog().EstimatedRows(*table);
    auto entries = nlohmann::ordered_json::array();
    for (const catalog::TablePtr& table : tables) {
      subject = fmt::format("table {}.{}", table->schema, table->name);
      ASSIGN_OR_RETURN(entries.emplace_back(), ExportTable(table));
    }
    transaction_->EndStatement();  // It fails if a mapped page could not be read.
    return entries;
  } catch (const SqlError& error) {
    // Any error makes the export incomplete, so it fails the job.
    return Internal("cannot read {} in the snapshot: {}", subject, error.message());
  }
}

StatusOr<std::vector<catalog::TablePtr>> TableExporter::SelectTables() {
  const std::set<std::string> wanted(options_.only.begin(), options_.only.end());
  std::set<std::string> missing = wanted;
  std::vector<catalog::TablePtr> selected;
  for (const catalog::SchemaPtr& schema : transaction_->catalog().ListSchemas()) {
    const std::string& database = schema->name;
    const bool is_system = database == "mysql" || database == "sys";
    const bool whole = wanted.empty() ? !is_system : wanted.contains(database);
    missing.erase(database);
    for (catalog::TablePtr& table : transaction_->catalog().ListTables(database)) {
      const std::string name = database + "." + table->name;
      if (table->merge.active) continue;  // Its rows belong to other tables.
      missing.erase(name);
      if (whole || wanted.contains(name)) selected.push_back(std::move(table));
    }
  }
  if (missing.empty()) return selected;
  return NotFound(
      "the snapshot has no database or base table named \"{}\"; names are case-sensitive, and "
      "views and MERGE tables cannot be exported",
      *missing.begin());
}

StatusOr<nlohmann::ordered_json> TableExporter::ExportTable(const catalog::TablePtr& table) {
  CsvEncoder encoder(*table, options_.null_text);
  std::string header;
  encoder.AppendHeader(&header);
  const std::string prefix = ExportDestination::TablePrefix(table->schema, table->name);
  TableFiles writer(destination_, prefix, header, options_.files);
  const uint64_t rows_before = written_rows_;
  RETURN_IF_ERROR(WriteRows(table, encoder, writer));
  ASSIGN_OR_RETURN(const std::vector<ExportedFile> files, writer.Finish());

  nlohmann::ordered_json entry{
      {"database", table->schema},
      {"table", table->name},
      {"location", destination_.UrlOf(prefix)},
      {"rows", written_rows_ - rows_before},
      {"replaced_characters", encoder.replaced_characters()},
      {"create_table", exec::ShowCreateTable(*table, transactions_.NextAutoIncrement(*table),
                                             {.time_zone = &types::TimeZone::Utc()})}};
  for (const uint32_t ordinal : encoder.columns())
    entry["columns"].push_back(ManifestColumn(table->columns[ordinal]));
  for (const ExportedFile& file : files)
    entry["files"].push_back({{"name", file.name}, {"rows", file.rows}, {"bytes", file.bytes}});
  return entry;
}

Status TableExporter::WriteRows(const catalog::TablePtr& table, CsvEncoder& encoder,
                                TableFiles& files) {
  const std::unique_ptr<txn::TableReader> reader = transaction_->NewReader(table);
  reader->Open({.columns = encoder.columns()});
  types::RowBatch batch(static_cast<uint32_t>(encoder.columns().size()), ExportBatchRows(*table));
  std::string text;
  for (; reader->Next(&batch); batch.Reset()) {
    for (uint32_t row = 0; row < batch.rows(); ++row) {
      text.clear();
      encoder.AppendRow(batch, row, &text);
      RETURN_IF_ERROR(files.AddRow(text));
    }
    written_rows_ += batch.rows();
    RETURN_IF_ERROR(progress_(written_rows_, std::max(written_rows_, estimated_rows_)));
  }
  return OkStatus();
}

}  // namespace sixfold::server
