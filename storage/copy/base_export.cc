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

StatusOr<std::unique_ptr<BaseExport>> BaseStore::Export() const {
  auto out = std::make_unique<BaseExport>();
  out->map_ = map_;
  out->lsn_ = kMaxLsn;
  for (const auto& group : groups_) {
    ASSIGN_OR_RETURN(auto txn, group->BeginRead());
    ASSIGN_OR_RETURN(GroupState state, ReadGroupState(txn->get(), group->tables()));
    out->lsn_ = std::min(out->lsn_, Lsn(state.applied));
    out->txns_.push_back(std::move(txn));
    out->tables_.push_back(group->tables());
  }
  for (size_t i = 0; i < out->txns_.size(); ++i) {
    ASSIGN_OR_RETURN(GroupState state, ReadGroupState(out->txns_[i]->get(), out->tables_[i]));
    // A checkpoint has committed only some groups, so the rows would belong to two different LSNs.
    if (Lsn(state.applied) != out->lsn_)
      return Unavailable("cannot export the base store: a checkpoint is in progress");
  }
  out->group_changes_ = group_changes();  // Checkpoints record these before they commit.
  return out;
}

Status BaseExport::Visit(std::string_view begin, std::string_view end, const RowVisitor& visit,
                         const CorruptionVisitor& on_corruption) const {
  bool more = true;
  const RowVisitor one = [&](std::string_view key, std::string_view value,
                             Lsn lsn) -> StatusOr<bool> {
    ASSIGN_OR_RETURN(more, visit(key, value, lsn));
    return more;
  };
  for (size_t i = map_.IndexOf(begin); more && i < map_.size(); ++i) {
    const GroupRange& group = map_.group(i);
    if (!end.empty() && group.begin >= end) break;
    RETURN_IF_ERROR(VisitRows(txns_[i]->get(), tables_[i],
                              std::max<std::string_view>(begin, group.begin),
                              LowerEnd(end, group.end), one, on_corruption));
  }
  return OkStatus();
}

std::unique_ptr<GroupCheck> BaseExport::Check(size_t group) const {
  return std::make_unique<GroupCheck>(txns_[group]->get(), tables_[group], map_.group(group).end);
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
