#include "storage/files/volume_files.h"

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage::files {

StatusOr<std::unique_ptr<VolumeFiles>> VolumeFiles::Load(VolumeReader& reader, VolumeWriter& writer,
                                                         Lsn recovered,
                                                         VolumeFilesOptions options) {
  const Lsn applied = reader.Progress().applied;
  CHECK_GE(applied, recovered);
  ASSIGN_OR_RETURN(const auto view, reader.OpenView(applied));
  ASSIGN_OR_RETURN(const FileSystemState state, ReadState(*view));
  ASSIGN_OR_RETURN(ChangeListWriter changes, ChangeListWriter::Load(*view));
  ASSIGN_OR_RETURN(FileTree tree, FileTree::Load(*view, state));
  std::unique_ptr<VolumeFiles> files(new VolumeFiles(reader, writer, std::move(options),
                                                     std::move(tree), state, std::move(changes)));
  files->ReleaseAll();
  return files;
}

VolumeFiles::VolumeFiles(VolumeReader& reader, VolumeWriter& writer, VolumeFilesOptions options,
                         FileTree tree, FileSystemState state, ChangeListWriter changes)
    : FileSystem(std::move(options.files), std::move(tree), state.next_id),
      state_(state),
      commits_(reader, writer, options.limits, std::move(options.on_failure)),
      changes_(std::move(changes)),
      blocks_(reader, commits_, changes_),
      waiters_(commits_.waiters()) {}

StatusOr<BlockRead> VolumeFiles::BeginRead(const FileNode& file, uint64_t offset,
                                           std::span<char> out) {
  return blocks_.BeginRead(file, offset, out);
}

Status VolumeFiles::WriteContents(FileNode& file, uint64_t offset, std::string_view bytes) {
  return blocks_.Write(file, offset, bytes);
}

Status VolumeFiles::ResizeContents(FileNode& file, uint64_t size) {
  return blocks_.Resize(file, size);
}

void VolumeFiles::Store(const FileInfo& file) {
  if (file.id >= state_.next_id) SaveState();
  commits_.Put(FileKey(file.id), EncodeFile(file));
}

void VolumeFiles::Delete(FileNode& file) {
  CHECK(blocks_.Resize(file, 0).ok());
  commits_.Put(FileKey(file.info.id), "");
}

void VolumeFiles::SaveState() {
  state_.next_id = next_id_;
  commits_.Put(std::string(kStateKey), EncodeState(state_));
}

void VolumeFiles::EndChange() {
  if (commits_.is_full()) Submit();
}

void VolumeFiles::Submit() {
  changes_.AddRow(commits_);
  commits_.Submit();
}

void VolumeFiles::Sync(Done done) {
  MutexLock lock(mutex_);
  Submit();
  if (SIM_BROKEN(kSyncReturnsEarly)) return done(OkStatus());
  lock.Unlock();
  waiters_.AwaitDurable(std::move(done));
}

void VolumeFiles::Poll(uint64_t now_ms) {
  MutexLock lock(mutex_);
  changes_.DeleteOldRows(commits_, now_ms);
  Submit();
  commits_.EvictApplied();
}

bool VolumeFiles::initialized() {
  MutexLock lock(mutex_);
  return state_.initialized;
}

void VolumeFiles::Format() {
  MutexLock lock(mutex_);
  CHECK(!state_.initialized);
  const std::vector<FileId> ids = tree_.Ids();
  for (const FileId id : ids) {
    FileNode& node = **tree_.Find(id);
    tree_.Move(node, kNoParent, node.info.name);
  }
  for (const FileId id : ids) DeleteIfUnused(**tree_.Find(id));
  SaveState();
}

void VolumeFiles::MarkInitialized() {
  MutexLock lock(mutex_);
  state_.initialized = true;
  SaveState();
}

void VolumeFiles::PutRow(std::string_view key, std::string_view value) {
  CHECK(!key.starts_with('~'));
  MutexLock lock(mutex_);
  commits_.Put(std::string(key), std::string(value));
}

}  // namespace sixfold::storage::files
