#include "core/engine/exec/pushdown/stored_row_cursor.h"

#include "core/engine/exec/pushdown/request_fields.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/txn/encoding/external_values.h"
#include "core/engine/txn/encoding/secondary_entry.h"

namespace sixfold::exec::pushdown {
namespace {

/// A longer value would let one chunk of rows exceed the limits of a request.
constexpr uint64_t kMaxPushedValueBytes = 1 << 20;
constexpr size_t kMaxPushedBatchBytes = 1 << 20;

}  // namespace

StoredRowCursor::StoredRowCursor(storage::ReadView& view, const StoredColumns& columns,
                                 const std::vector<Expression*>& filters, ScanPosition& position,
                                 Execution& execution)
    : view_(view),
      columns_(columns),
      position_(position),
      execution_(execution),
      filter_(columns.access, filters),
      decoder_(*columns.access.table),
      batch_(columns.access.width, types::kMaxBatchRows) {}

RowBatch* StoredRowCursor::Next() {
  while (position_.entries.Valid()) {
    if (position_.rows_examined > 0 && position_.has_used_budget()) break;
    execution_.environment().CheckInterrupted();
    batch_.Reset();
    scratch_.Reset();
    EvalContext context = execution_.Context(&scratch_);
    filter_.Prepare(context);
    ReadBatch();
    const bool leading_applied = filter_.has_leading() && columns_.entries != EntryKind::kCovering;
    filter_.Apply(leading_applied, context, &batch_, nullptr);
    if (batch_.rows() > 0) return &batch_;
  }
  return nullptr;
}

void StoredRowCursor::ReadBatch() {
  // The first batches are small, because the typed filters are compiled only after them.
  const uint64_t rows = std::clamp<uint64_t>(position_.rows_examined, 1, batch_.capacity());
  for (auto left = static_cast<uint32_t>(rows); left > 0 && position_.entries.Valid();) {
    const auto entries = chunk_.Fill(position_.entries, /*backward=*/false, left);
    left -= static_cast<uint32_t>(entries.size());
    position_.rows_examined += entries.size();
    if (columns_.entries == EntryKind::kRows) AppendRows(entries);
    if (columns_.entries == EntryKind::kCovering) AppendKeys(entries);
    if (columns_.entries == EntryKind::kPointers) AppendRowsOfEntries(entries);
    if (batch_.arena()->bytes_allocated() > kMaxPushedBatchBytes) return;
  }
}

void StoredRowCursor::AppendRows(std::span<const storage::RowView> rows) {
  const auto read_external = [this](std::string_view bytes, const types::DataType& type,
                                    std::string_view, Arena* arena) {
    const txn::ExternalCell cell = txn::ParseExternalCell(bytes);
    const bool holds_bytes = type.IsString() || type.id >= types::TypeId::kJson;
    Require(holds_bytes && cell.length <= kMaxPushedValueBytes, "a value is too long");
    return txn::ReadExternal(view_, txn::WriteSet(0), 0, columns_.access.table->id, type, cell,
                             arena);
  };
  decoder_.Append(rows, columns_.access.columns, filter_.has_leading() ? &filter_ : nullptr,
                  read_external, &batch_);
}

void StoredRowCursor::AppendKeys(std::span<const storage::RowView> entries) {
  const size_t prefix_bytes = txn::IndexPrefixOf(entries.front().key).size();
  for (const storage::RowView& entry : entries) {
    const uint32_t row = batch_.AddRow();
    std::string_view rest = entry.key.substr(prefix_bytes);
    for (const StoredKeyPart& part : columns_.key_parts) {
      Require(part.slot ? types::DecodeKeyPart(&rest, part.type, part.format, batch_.arena(),
                                               &batch_.at(*part.slot, row))
                        : types::SkipKeyPart(&rest, part.type, part.format),
              "an index entry cannot be decoded");
    }
  }
}

void StoredRowCursor::AppendRowsOfEntries(std::span<const storage::RowView> entries) {
  std::array<storage::RowView, txn::kChunkRows> rows;
  for (size_t i = 0; i < entries.size(); ++i) {
    rows[i].key = scratch_.Copy(
        txn::ClusteredKeyOf(*columns_.access.table, entries[i].key, entries[i].value));
    Require(txn::MergedGet(view_, nullptr, 0, rows[i].key, &rows[i].value),
            "the row of an index entry is not stored here");
  }
  AppendRows(std::span(rows).first(entries.size()));
}

}  // namespace sixfold::exec::pushdown
