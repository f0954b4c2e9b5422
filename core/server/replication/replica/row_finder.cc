#include "core/server/replication/replica/row_finder.h"

#include <algorithm>
#include <numeric>

#include "core/engine/exec/dml/pipeline/row_program.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/encoding/row_values.h"
#include "core/engine/types/compare.h"
#include "core/engine/types/json/json.h"
#include "core/engine/types/json/json_print.h"
#include "core/engine/types/json/json_view.h"
#include "core/engine/types/json/typed_json.h"

namespace sixfold::server {

using types::Value;

namespace {

/// Returns the document that results from printing and parsing `json`.
std::string DumpedJson(const Value& json) {
  const std::string text = types::PrintJson(types::JsonView(json.bytes()));
  return types::EncodeJson(types::ParseTypedJson(text).value_or(types::Json()));
}

}  // namespace

RowFinder::RowFinder(plan::SessionContext& session, catalog::TablePtr table)
    : session_(session),
      table_(std::move(table)),
      reader_(session.transaction().NewReader(table_)),
      read_columns_(table_->columns.size() + (table_->implicit_row_id ? 1 : 0)),
      row_(table_->columns.size() + 1) {
  std::iota(read_columns_.begin(), read_columns_.end(), 0);
}

void RowFinder::BeginEvent(const std::vector<bool>& known) {
  expected_.clear();
  collected_.clear();
  collected_arena_.Reset();
  if (known == known_) return;
  known_ = known;
  ChooseIndex();
}

void RowFinder::ChooseIndex() {
  const auto is_known = [this](const catalog::KeyPart& part) -> bool {
    return known_[part.column];
  };
  index_ = nullptr;
  if (table_->merge.active) return;  // Its indexes have no entries.
  for (const catalog::IndexDef& index : table_->indexes) {
    const bool is_row_id = table_->implicit_row_id && &index == &table_->indexes[0];
    if (is_row_id || index.kind > catalog::IndexKind::kSecondary ||
        !std::ranges::all_of(index.parts, is_known)) {
      continue;
    }
    if (index_ == nullptr || (index.unique() && !index_->unique())) index_ = &index;
  }
}

RowFinder::Row RowFinder::Find(Row image, Arena* arena) {
  if (index_ == nullptr) {
    const Row collected = TakeCollected(image);
    // A row that an earlier row of the event has produced was not there during the scan.
    return collected.empty() ? Search(image, 0, {}, arena) : collected;
  }
  key_.clear();
  for (const catalog::KeyPart& part : index_->parts) key_.push_back(image[part.column]);
  const auto ordinal = static_cast<uint32_t>(index_ - table_->indexes.data());
  if (!index_->unique() || std::ranges::any_of(key_, &Value::is_null))
    return Search(image, ordinal, key_, arena);
  const bool found = reader_->Get(ordinal, key_, read_columns_, txn::LockMode::kExclusive,
                                  txn::LockWait::kWait, row_.data(), arena);
  return found ? Row(row_) : Row();
}

RowFinder::Row RowFinder::Search(Row image, uint32_t index, Row key, Arena* arena) {
  bool found = false;
  for (const JsonMatch json : {JsonMatch::kIdentical, JsonMatch::kAsDumped}) {
    Scan(index, key, [&](Row row) {
      found = Matches(row, image, json);
      if (found) {
        for (Value& value : row_) value = types::CopyValue(value, arena);
      }
      return !found;
    });
    if (found) return row_;
  }
  return {};
}

RowFinder::Row RowFinder::TakeCollected(Row image) {
  if (!expected_.empty()) {
    Scan(0, {}, [this](Row row) {
      const auto expected = expected_.find(Hash(row));
      if (expected == expected_.end()) return true;
      std::vector<Value>& copy = collected_.emplace(expected->first, std::vector<Value>())->second;
      for (const Value& value : row) copy.push_back(types::CopyValue(value, &collected_arena_));
      if (--expected->second == 0) expected_.erase(expected);
      return !expected_.empty();
    });
    expected_.clear();
  }
  for (auto [it, end] = collected_.equal_range(Hash(image)); it != end; ++it) {
    if (!Matches(it->second, image)) continue;
    row_ = std::move(collected_.extract(it).mapped());
    return row_;
  }
  return {};
}

void RowFinder::Scan(uint32_t index, Row key, const std::function<bool(Row)>& visit) {
  txn::ScanRequest request;
  request.index = index;
  request.lower.values = request.upper.values = key;
  request.columns = read_columns_;
  request.lock = txn::LockMode::kExclusive;
  reader_->Open(request);
  types::RowBatch batch(static_cast<uint32_t>(read_columns_.size()),
                        key.empty() ? types::kMaxBatchRows : types::kFirstBatchRows);
  for (; reader_->Next(&batch); batch.Reset()) {
    for (uint32_t r = 0; r < batch.rows(); ++r) {
      for (uint32_t c = 0; c < batch.column_count(); ++c) row_[c] = batch.at(c, r);
      if (!visit(row_)) return;
    }
    session_.CheckInterrupted();
  }
}

bool RowFinder::Matches(Row row, Row image, JsonMatch json) const {
  for (size_t c = 0; c < known_.size(); ++c) {
    if (!known_[c] || txn::IdenticalValues(row[c], image[c])) continue;
    const bool both_json =
        row[c].kind() == types::ValueKind::kJson && image[c].kind() == types::ValueKind::kJson;
    if (!both_json) return false;
    const bool equal = json == JsonMatch::kIdentical
                           ? exec::SameRow(row.subspan(c, 1), image.subspan(c, 1))
                           : DumpedJson(row[c]) == DumpedJson(image[c]);
    if (!equal) return false;
  }
  return true;
}

uint64_t RowFinder::Hash(Row image) const {
  uint64_t hash = 0;
  for (size_t c = 0; c < known_.size(); ++c) {
    if (!known_[c] || image[c].is_null() || image[c].kind() == types::ValueKind::kJson) continue;
    hash = hash * 0x9e37'79b9'7f4a'7c15 + types::HashOf(image[c], table_->columns[c].type);
  }
  return hash;
}

}  // namespace sixfold::server
