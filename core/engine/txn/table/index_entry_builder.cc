#include "core/engine/txn/table/index_entry_builder.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/row_values.h"
#include "core/engine/txn/table/multi_entry_index.h"

namespace sixfold::txn {

IndexEntryBuilder::IndexEntryBuilder(catalog::TablePtr table, std::vector<uint32_t> indexes)
    : table_(std::move(table)), indexes_(std::move(indexes)) {
  CHECK(!indexes_.empty());
  for (const uint32_t i : indexes_) {
    CHECK(i > 0 && table_->indexes.at(i).has_entries());
    for (const catalog::KeyPart& part : table_->indexes[i].parts) columns_.push_back(part.column);
  }
}

bool IndexEntryBuilder::Reads(uint32_t storage_id) const {
  return std::ranges::any_of(
      columns_, [&](uint32_t c) { return table_->columns[c].storage_id == storage_id; });
}

std::vector<types::Value> IndexEntryBuilder::Decode(storage::ReadView& view,
                                                    const WriteSet& changes,
                                                    std::string_view stored, Arena* arena) const {
  std::vector<types::Value> row;
  DecodeInto(view, changes, stored, arena, &row);
  return row;
}

void IndexEntryBuilder::DecodeInto(storage::ReadView& view, const WriteSet& changes,
                                   std::string_view stored, Arena* arena,
                                   std::vector<types::Value>* row) const {
  row->resize(table_->columns.size());
  const RowDecoder decoder(stored);
  for (const uint32_t c : columns_)
    (*row)[c] = DecodeColumn(view, changes, *table_, table_->columns[c], decoder, arena);
}

std::vector<std::string> IndexEntryBuilder::KeysOf(storage::ReadView& view, const WriteSet& changes,
                                                   std::string_view clustered_key,
                                                   std::string_view stored) const {
  Buffers buffers;
  std::vector<std::string> keys;
  ForEachKey(view, changes, clustered_key, stored, &buffers,
             [&keys](std::string_view key) { keys.emplace_back(key); });
  return keys;
}

void IndexEntryBuilder::ForEachKey(storage::ReadView& view, const WriteSet& changes,
                                   std::string_view clustered_key, std::string_view stored,
                                   Buffers* buffers,
                                   absl::FunctionRef<void(std::string_view)> visit) const {
  buffers->arena.Reset();
  DecodeInto(view, changes, stored, &buffers->arena, &buffers->row);
  const std::string_view suffix = ClusteredSuffix(clustered_key);
  for (const uint32_t i : indexes_) {
    const catalog::IndexDef& index = table_->indexes[i];
    if (IsMultiEntryIndex(*table_, index)) {
      for (std::string& entry : EntriesOf(*table_, index, buffers->row))
        visit(entry.append(suffix));
    } else {
      buffers->key.clear();
      AppendIndexColumns(&buffers->key, *table_, index, buffers->row);
      visit(buffers->key.append(suffix));
    }
  }
}

}  // namespace sixfold::txn
