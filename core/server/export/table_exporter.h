// TableExporter writes the tables of a volume that no instance uses, such as a restored snapshot,
// as CSV files. It reads the stored rows directly. No SQL runs, so privileges, events and triggers
// play no part, and a generated column has the value that was computed when its row was written.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "core/engine/txn/transaction_manager.h"
#include "core/server/export/table_files.h"

namespace sixfold::server {

class CsvEncoder;

struct ExportOptions {
  /// Each is "database" or "database.table". Empty means all databases except the system ones.
  std::vector<std::string> only;
  std::string null_text;
  FileOptions files;
};

class TableExporter {
 public:
  /// Receives the number of rows written, and an estimate of their total. An error ends the export.
  using Progress = std::function<Status(uint64_t done, uint64_t total)>;

  /// The references must outlive the exporter.
  TableExporter(storage::VolumeReader& volume, Clock& clock, ExportDestination& destination,
                ExportOptions options, Progress progress);

  /// Writes the files, and returns the member `tables` of the manifest. Fails with NotFound, before
  /// it writes anything, if an entry of `only` names nothing. Call it once.
  StatusOr<nlohmann::ordered_json> Run();

 private:
  StatusOr<std::vector<catalog::TablePtr>> SelectTables();
  StatusOr<nlohmann::ordered_json> ExportTable(const catalog::TablePtr& table);
  Status WriteRows(const catalog::TablePtr& table, CsvEncoder& encoder, TableFiles& files);

  ExportDestination& destination_;
  const ExportOptions options_;
  const Progress progress_;
  txn::TransactionManager transactions_;
  std::unique_ptr<txn::Transaction> transaction_;
  uint64_t written_rows_ = 0;
  uint64_t estimated_rows_ = 0;
};

}  // namespace sixfold::server
