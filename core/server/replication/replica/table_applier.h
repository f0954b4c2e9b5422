// TableApplier applies the rows events of one table through the row pipeline. As on a MySQL
// replica, triggers do not run, because the source has logged their effects, and foreign key
// actions do, because it has not.
//
// Columns correspond by position. The replica may have additional columns at the end, which get
// their defaults, if the names in the event prove that they are at the end or TypeConversions
// permits them. Stored generated columns get the source's values.
#pragma once

#include <memory>
#include <vector>

#include "core/engine/binlog/decode/rows_event.h"
#include "core/engine/exec/dml/pipeline/row_pipeline.h"
#include "core/engine/exec/dml/pipeline/standalone_builder.h"
#include "core/server/replication/replica/column_converter.h"
#include "core/server/replication/replica/row_finder.h"

namespace sixfold::server {

class TableApplier {
 public:
  /// The applier must not outlive the running statement of `session`. Throws the error of
  /// ColumnConverter or ER_REPLICA_FATAL_ERROR (13117) if the tables do not match.
  TableApplier(plan::SessionContext& session, const binlog::SourceTable& source,
               catalog::TablePtr table, TypeConversions conversions);

  /// Returns true if the applier was made for a source table with the same columns.
  bool Accepts(const binlog::SourceTable& source) const {
    return source.columns == source_columns_ && source.optional_metadata == source_metadata_;
  }

  /// Throws ER_DUP_ENTRY (1062) or ER_KEY_NOT_FOUND (1032) if a row conflicts with the table, and
  /// the errors of locks and foreign keys. The transaction must then be rolled back.
  void Apply(const binlog::RowsEvent& event);

 private:
  using Image = std::span<const types::Value>;

  /// Marks the replica's columns that `bitmap` includes, except for virtual columns.
  void MarkColumns(std::string_view bitmap, std::vector<bool>* marks) const;
  void BeginSearch(const binlog::RowsEvent& event);
  Image ConvertBeforeImage(Image before);
  void ApplyRow(const binlog::RowsEvent& event, size_t row);
  void Insert(Image after);
  /// Assigns the after image to the builder's row. `old_row` is empty for an insert.
  void Assign(Image after, Image old_row);

  plan::SessionContext& session_;
  const catalog::TablePtr table_;
  const std::vector<binlog::SourceColumn> source_columns_;
  const std::string source_metadata_;
  std::vector<ColumnConverter> converters_;  // Indexed by the source's ordinal.
  exec::StandaloneBuilder row_;
  exec::RowPipeline pipeline_;
  RowFinder finder_;

  std::vector<bool> in_before_, in_after_;  // Indexed by the replica's ordinal.
  std::vector<types::Value> before_;
  Arena arena_;  // Holds the values of one row.
};

}  // namespace sixfold::server
