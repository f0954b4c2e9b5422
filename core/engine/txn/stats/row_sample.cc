#include "core/engine/txn/stats/row_sample.h"

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/row_codec.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/stats/range_sampler.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::txn {
namespace {

constexpr uint32_t kSampleRuns = 128;
constexpr uint32_t kRowsPerSampleRun = RowSample::kMaxRows / kSampleRuns;
/// A run ends at this size, and a larger row is left out, so that a sample stays below 1 MiB.
constexpr size_t kBytesPerSampleRun = 4096;

/// Returns ascending keys that have about equally many rows between them.
std::vector<std::string> StartsOfRuns(storage::ReadView& view, const std::string& prefix) {
  const storage::KeySample sample =
      RangeSampler(view).Sample(prefix, PrefixEnd(prefix), size_t{2} * kSampleRuns);
  uint64_t rows = 0, passed = 0;
  for (const storage::SampledKey& sampled : sample) rows += sampled.rows;
  std::vector<std::string> starts;
  for (const storage::SampledKey& sampled : sample) {
    passed += sampled.rows;
    while (starts.size() * rows < passed * kSampleRuns) starts.push_back(sampled.key);
  }
  return starts;
}

types::Value DecodeSampledCell(const RowDecoder& row, const catalog::ColumnDef& column,
                               Arena* arena) {
  const RowDecoder::Cell cell = row.Find(column.storage_id);
  if (!cell.present) return DecodeInstantDefault(column, arena);
  if (cell.null || cell.external) return types::Value::Null();
  return DecodeCell(cell.bytes, column.type, arena);
}

}  // namespace

RowSample::RowSample(storage::ReadView& view, const catalog::TableDef& table, double table_rows) {
  const std::string prefix = IndexPrefix(table.id, table.indexes[0].id);
  MergedCursor cursor(view, nullptr, kSeeAllStatements, prefix, PrefixEnd(prefix));
  const std::vector<std::string> starts =
      table_rows > kMaxRows ? StartsOfRuns(view, prefix) : std::vector<std::string>();
  cursor.SeekForward(prefix);
  for (uint32_t run = 0; run < kSampleRuns && cursor.Valid(); ++run) {
    // The cursor never moves back, so no row is taken twice.
    if (run < starts.size() && cursor.key() < starts[run]) cursor.SeekForward(starts[run]);
    size_t bytes = 0;
    for (uint32_t i = 0; i < kRowsPerSampleRun && bytes < kBytesPerSampleRun && cursor.Valid();
         ++i, cursor.Next()) {
      bytes += cursor.value().size();
      if (cursor.value().size() <= kBytesPerSampleRun) rows_.emplace_back(cursor.value());
    }
  }
}

bool RowSample::Decode(const catalog::TableDef& table, std::span<const uint32_t> columns,
                       types::RowBatch* batch) const {
  batch->Reserve(size());
  try {
    for (const std::string& stored : rows_) {
      const RowDecoder decoder(stored);
      const uint32_t row = batch->AddRow();
      for (uint32_t c = 0; c < columns.size(); ++c)
        batch->at(c, row) = DecodeSampledCell(decoder, table.columns[columns[c]], batch->arena());
    }
  } catch (const SqlError& error) {
    if (error.code() != ErrorCode::kNotKeyfile) throw;
    return false;
  }
  return true;
}

}  // namespace sixfold::txn
