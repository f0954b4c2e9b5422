// Implements BaseExport, and the encoding of its rows as chunks.
#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/checksum.h"
#include "storage/copy/base_store.h"
#include "storage/copy/group/group_check.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {
namespace {

void PutRow(std::string* chunk, std::string_view key, std::string_view value, Lsn lsn) {
  PutLengthPrefixed(chunk, key);
  PutFixed(chunk, lsn.value());
  PutLengthPrefixed(chunk, value);
}

}  // namespace

StatusOr<std::unique_ptr<BaseExport>> BaseStore::Export(bool with_metas) const {
  ASSIGN_OR_RETURN(GroupTable::Export begun, groups_->BeginExport(with_metas));
  auto out = std::make_unique<BaseExport>();
  out->groups_ = groups_;
  out->pins_ = std::move(begun.pins);
  out->map_ = std::move(begun.map);
  out->group_changes_ = std::move(begun.changes);
  return out;
}

GroupPins::Snapshot BaseExport::Group(size_t index) const {
  const GroupId id = map_.group(index).id;
  if (auto pinned = pins_->Find(id)) return *std::move(pinned);
  const std::shared_ptr<GroupTable> groups = groups_.lock();
  if (groups == nullptr) return Unavailable("the exported base store has been closed");
  return groups->ReadExported(*pins_, id);
}

Status BaseExport::Visit(std::string_view begin, std::string_view end, const RowVisitor& visit,
                         const CorruptionVisitor& on_corruption,
                         const EntryVisitor& on_entry) const {
  if (!map_.whole()) {
    const KeySpan span{std::string(begin), std::string(end)};
    if (!map_.held().keys().Covers(span)) return NotHeld(span, lsn());
  }
  bool more = true;
  const RowVisitor one = [&](std::string_view key, std::string_view value,
                             Lsn lsn) -> StatusOr<bool> {
    ASSIGN_OR_RETURN(more, visit(key, value, lsn));
    return more;
  };
  const EntryVisitor enter = [&](std::string_view stored, size_t bytes) {
    return more = on_entry == nullptr || on_entry(stored, bytes);
  };
  for (size_t i = map_.IndexOf(begin); more && i < map_.size(); ++i) {
    const GroupRange& group = map_.group(i);
    if (!end.empty() && group.begin >= end) break;
    ASSIGN_OR_RETURN(const auto snapshot, Group(i));
    RETURN_IF_ERROR(VisitRows(snapshot->txn->get(), snapshot->tables,
                              std::max<std::string_view>(begin, group.begin),
                              LowerEnd(end, group.end), one, on_corruption, enter));
  }
  return OkStatus();
}

StatusOr<std::unique_ptr<GroupCheck>> BaseExport::Check(size_t index) {
  ASSIGN_OR_RETURN(checked_, Group(index));
  return std::make_unique<GroupCheck>(checked_->txn->get(), checked_->tables,
                                      map_.group(index).end);
}

StatusOr<std::string> BaseExport::ChunkOf(std::string_view begin, std::string_view end) const {
  std::string chunk;
  const RowVisitor add = [&](std::string_view key, std::string_view value,
                             Lsn lsn) -> StatusOr<bool> {
    PutRow(&chunk, key, value, lsn);
    return true;
  };
  RETURN_IF_ERROR(Visit(begin, end, add, nullptr));
  PutFixed(&chunk, Checksum64(chunk));
  return chunk;
}

StatusOr<std::vector<BaseGroup::ImportedRow>> RowsOfChunk(std::string_view chunk) {
  if (chunk.size() < 8) return Corrupt("chunk of rows is too short ({} bytes)", chunk.size());
  const std::string_view body = chunk.substr(0, chunk.size() - 8);
  if (LoadFixed<uint64_t>(body.data() + body.size()) != Checksum64(body))
    return Corrupt("checksum mismatch in a chunk of rows");
  std::vector<BaseGroup::ImportedRow> rows;
  ByteReader reader(body);
  while (!reader.empty()) {
    BaseGroup::ImportedRow row;
    row.key = reader.LengthPrefixed();
    row.lsn = Lsn(reader.Fixed<uint64_t>());
    row.value = reader.LengthPrefixed();
    if (!reader.ok() || row.key.size() > kMaxUserKeyBytes)
      return Corrupt("chunk of rows is malformed");
    rows.push_back(row);
  }
  return rows;
}

}  // namespace sixfold::storage
