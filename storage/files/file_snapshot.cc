#include "storage/files/file_snapshot.h"

#include "core/base/bytes.h"

namespace sixfold::storage::files {
namespace {

/// Returns the end of the file to which a row of a log belongs, if that is its last row.
StatusOr<uint64_t> EndOfLogBlock(const RowView& row) {
  char block[kLogBlockBytes];
  RETURN_IF_ERROR(DecodeBlock(row.value, block));
  const uint64_t number = LoadBigEndian32(row.key.data() + row.key.size() - sizeof(uint32_t));
  return number * kLogBlockBytes +
         (std::string_view(block, sizeof(block)).find_last_not_of('\0') + 1);
}

StatusOr<FileInfo> ReadFileRow(ReadView& view, FileId id) {
  const std::string key = FileKey(id);
  RowView row;
  ASSIGN_OR_RETURN(const bool exists, view.Get(key, &row));
  return DecodeFile(key, exists ? row.value : std::string_view());
}

}  // namespace

StatusOr<std::vector<LogEnd>> ReadLogEnds(ReadView& view) {
  ASSIGN_OR_RETURN(const FileSystemState state, ReadState(view));
  ASSIGN_OR_RETURN(FileTree tree, FileTree::Load(view, state));
  std::vector<LogEnd> ends;
  for (const FileId id : tree.Ids()) {
    const FileInfo& file = (*tree.Find(id))->info;
    if (file.kind != FileKind::kLog || file.parent == kNoParent) continue;
    const std::string first = BlockKey(file, 0);
    const std::string end = BlockKey({.id = FileId(id.value() + 1), .kind = file.kind}, 0);
    const auto cursor = view.NewCursor(first, end);
    RETURN_IF_ERROR(cursor->SeekBackward(""));
    if (!cursor->Valid()) continue;
    ASSIGN_OR_RETURN(const uint64_t bytes, EndOfLogBlock(cursor->row()));
    ends.push_back({file.name, bytes});
  }
  RETURN_IF_ERROR(view.Verify());
  return ends;
}

StatusOr<std::vector<LogEnd>> ReadNewestLogEnds(ReadView& view, size_t limit) {
  std::vector<LogEnd> ends;
  const auto cursor = view.NewCursor(kLogKeysBegin, kLogKeysEnd);
  for (std::string before; ends.size() < limit;) {
    RETURN_IF_ERROR(cursor->SeekBackward(before));
    if (!cursor->Valid()) break;
    const RowView& row = cursor->row();
    if (row.key.size() != kLogKeysBegin.size() + sizeof(uint64_t) + sizeof(uint32_t))
      return Corrupt("the row {} is not a block of a log", ToHex(row.key));
    const FileId id(LoadBigEndian64(row.key.data() + kLogKeysBegin.size()));
    ASSIGN_OR_RETURN(const uint64_t bytes, EndOfLogBlock(row));
    ASSIGN_OR_RETURN(const FileInfo file, ReadFileRow(view, id));
    if (file.parent != kNoParent) ends.push_back({file.name, bytes});
    before = BlockKey(file, 0);
  }
  RETURN_IF_ERROR(view.Verify());
  return ends;
}

StatusOr<FileSnapshot> FileSnapshot::Take(VolumeReader& reader) {
  FileSnapshot snapshot;
  snapshot.reader_ = &reader;
  auto hold = reader.Hold(reader.Progress().applied, ConnectionId(0));
  // A checkpoint may just have passed that LSN.
  if (!hold.ok()) return Unavailable("{}", MessageOf(hold.status()));
  snapshot.hold_ = *std::move(hold);
  ASSIGN_OR_RETURN(const auto view, snapshot.OpenView());
  ASSIGN_OR_RETURN(snapshot.state_, ReadState(*view));
  ASSIGN_OR_RETURN(ChangeListEnd end, ReadChangeListEnd(*view));
  snapshot.change_list_end_ = std::make_shared<const ChangeListEnd>(std::move(end));
  RETURN_IF_ERROR(view->Verify());
  return snapshot;
}

StatusOr<FileTree> FileSnapshot::LoadTree() const {
  ASSIGN_OR_RETURN(const auto view, OpenView());
  return FileTree::Load(*view, state_);
}

StatusOr<ChangedBlocks> FileSnapshot::ChangesSince(const FileSnapshot& earlier) const {
  if (hold_->lsn() == earlier.hold_->lsn()) return ChangedBlocks();
  ASSIGN_OR_RETURN(const auto view, OpenView());
  return ReadChangesSince(*earlier.change_list_end_, *view);
}

}  // namespace sixfold::storage::files
