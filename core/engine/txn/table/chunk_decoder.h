// ChunkDecoder decodes a chunk of stored rows (chunk_filter.h) one column at a time, so that the
// type of a column is examined once for each chunk.
//
// With a filter, it first decodes the columns that the filter asks for, without copying their
// strings. The other columns are decoded only for the rows that pass.
#pragma once

#include <absl/functional/function_ref.h>

#include <array>
#include <memory>
#include <span>
#include <vector>

#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/encoding/row_codec.h"
#include "core/engine/txn/table/chunk_filter.h"
#include "core/engine/types/row_batch.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

/// Turns rows of the clustered index into rows of a batch.
class ChunkDecoder final : private ChunkColumns {
 public:
  /// Reads the value of an external cell of the row with `key` into `arena`.
  using ExternalReader = absl::FunctionRef<types::Value(
      std::string_view cell, const types::DataType& type, std::string_view key, Arena* arena)>;

  /// `table` must outlive the decoder.
  explicit ChunkDecoder(const catalog::TableDef& table) : table_(table) {}

  /// Appends `columns` (see ScanRequest) of the rows that pass `filter`, which may be null. There
  /// must be between 1 and kChunkRows rows, and `batch` must have room for all of them. The values
  /// do not point into `rows`. Throws ER_NOT_KEYFILE (1034) if a row is corrupt.
  void Append(std::span<const storage::RowView> rows, std::span<const uint32_t> columns,
              const ChunkFilter* filter, ExternalReader read_external, types::RowBatch* batch);
  /// Returns true if `row` passes `filter`. It decodes only the columns that the filter asks for.
  bool Passes(const storage::RowView& row, std::span<const uint32_t> columns,
              const ChunkFilter& filter, ExternalReader read_external);

 private:
  /// The values of one column that the filter has asked for.
  struct FilterColumn {
    RowMask decoded = 0;
    std::array<types::Value, kChunkRows> values;
  };

  /// Makes `rows` the current chunk. The arguments must outlive its use.
  void BeginChunk(std::span<const storage::RowView> rows, std::span<const uint32_t> columns,
                  const ExternalReader& read_external);
  const types::Value* Column(uint32_t position, RowMask rows) override;
  RowMask Select(const ChunkFilter& filter, RowMask rows);
  /// Stores the values of `rows` in consecutive elements of `to`.
  void CopyColumn(uint32_t position, RowMask rows, types::Value* to, Arena* arena) const;
  /// Calls `store(row, value)` for each of `rows`. Strings may point into the stored rows.
  template <typename Store>
  void DecodeColumn(uint32_t position, RowMask rows, Arena* arena, Store store) const;
  /// Implements DecodeColumn() with `decode(row, bytes)`, which decodes an inline cell.
  template <typename Decode, typename Store>
  void DecodeCells(const catalog::ColumnDef& column, RowMask rows, Arena* arena, Decode decode,
                   Store store) const;

  const catalog::TableDef& table_;
  // The arguments of the last call of BeginChunk().
  std::span<const storage::RowView> rows_;
  std::span<const uint32_t> columns_;
  const ExternalReader* read_external_ = nullptr;

  std::array<RowDecoder, kChunkRows> headers_;
  std::vector<std::unique_ptr<FilterColumn>> filter_columns_;  // By position. May hold nulls.
  Arena filter_arena_;
};

}  // namespace sixfold::txn
