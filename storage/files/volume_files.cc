#include "storage/files/volume_files.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage::files {
namespace {

StatusOr<FileSystemState> ReadState(ReadView& view) {
  RowView row;
  ASSIGN_OR_RETURN(const bool exists, view.Get(kStateKey, &row));
  return exists ? DecodeState(row.value) : FileSystemState();
}

Status CheckIsEmpty(const FileNode& node) {
  return node.children.empty() ? OkStatus() : FailedPrecondition("the directory is not empty");
}

}  // namespace

StatusOr<std::unique_ptr<VolumeFiles>> VolumeFiles::Load(VolumeReader& reader, VolumeWriter& writer,
                                                         VolumeFilesOptions options) {
  const Lsn applied = reader.Progress().applied;
  CHECK(applied >= writer.durable());
  ASSIGN_OR_RETURN(const auto view, reader.OpenView(applied));
  ASSIGN_OR_RETURN(const FileSystemState state, ReadState(*view));
  ASSIGN_OR_RETURN(FileTree tree, FileTree::Load(*view));
  if (const auto ids = tree.Ids(); !ids.empty() && ids.back() >= state.next_id)
    return Corrupt("file {} has an ID that was never assigned", ids.back().value());
  std::unique_ptr<VolumeFiles> files(
      new VolumeFiles(reader, writer, std::move(options), std::move(tree), state));
  files->ReleaseAll();
  return files;
}

VolumeFiles::VolumeFiles(VolumeReader& reader, VolumeWriter& writer, VolumeFilesOptions options,
                         FileTree tree, FileSystemState state)
    : reader_(reader),
      options_(std::move(options)),
      tree_(std::move(tree)),
      state_(state),
      commits_(reader, writer, options_.limits, options_.on_failure),
      blocks_(reader, commits_),
      waiters_(commits_.waiters()) {}

// ---- Names ----

StatusOr<FileInfo> VolumeFiles::Stat(FileId id) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileNode* const node, tree_.Find(id));
  return node->Visible();
}

StatusOr<FileInfo> VolumeFiles::Lookup(FileId directory, std::string_view name) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileNode* const node, tree_.FindChild(directory, name));
  return node->Visible();
}

StatusOr<std::vector<FileInfo>> VolumeFiles::List(FileId directory) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileNode* const node, tree_.Find(directory));
  std::vector<FileInfo> entries;
  for (const auto& [name, id] : node->children) entries.push_back((*tree_.Find(id))->Visible());
  return entries;
}

StatusOr<FileClass> VolumeFiles::Classify(FileId directory, std::string_view name) {
  ASSIGN_OR_RETURN(const std::string path, tree_.PathOf(directory, name));
  FileClass found = options_.classify(path);
  found.is_local |= (*tree_.Find(directory))->info.is_local;
  return found;
}

StatusOr<FileInfo> VolumeFiles::CreateFile(FileId directory, std::string_view name, uint32_t mode) {
  return Create({.parent = directory, .name = std::string(name), .mode = mode});
}

StatusOr<FileInfo> VolumeFiles::CreateDirectory(FileId directory, std::string_view name,
                                                uint32_t mode) {
  return Create(
      {.parent = directory, .name = std::string(name), .kind = FileKind::kDirectory, .mode = mode});
}

StatusOr<FileInfo> VolumeFiles::Create(FileInfo file) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileClass found, Classify(file.parent, file.name));
  if (tree_.FindChild(file.parent, file.name).ok()) return AlreadyExists("the name is in use");
  file.id = std::exchange(state_.next_id, state_.next_id + 1);
  file.is_local = found.is_local;
  if (file.kind != FileKind::kDirectory) file.kind = found.kind;
  if (file.is_local) RETURN_IF_ERROR(local_.Create(file.id));
  if (!file.is_local) SaveState();
  Save(tree_.Add(file));
  commits_.SubmitIfFull();
  return file;
}

Status VolumeFiles::Remove(FileId directory, std::string_view name) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.FindChild(directory, name));
  RETURN_IF_ERROR(CheckIsEmpty(*node));
  Unlink(*node);
  commits_.SubmitIfFull();
  return OkStatus();
}

Status VolumeFiles::Rename(FileId directory, std::string_view name, FileId new_directory,
                           std::string_view new_name) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.FindChild(directory, name));
  ASSIGN_OR_RETURN(const FileClass found, Classify(new_directory, new_name));
  if (found.is_local != node->info.is_local)
    return InvalidArgument("a file cannot be moved into or out of the volume");
  if (const auto replaced = tree_.FindChild(new_directory, new_name); replaced.ok()) {
    if (*replaced == node) return OkStatus();
    RETURN_IF_ERROR(CheckIsEmpty(**replaced));
    Unlink(**replaced);
  }
  tree_.Move(*node, new_directory, new_name);
  Save(*node);
  commits_.SubmitIfFull();
  return OkStatus();
}

Status VolumeFiles::SetMode(FileId id, uint32_t mode) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  if (id == kRootId) return OkStatus();  // It has no row, and is always private.
  node->info.mode = mode;
  Save(*node);
  return OkStatus();
}

void VolumeFiles::Unlink(FileNode& node) {
  tree_.Move(node, kNoParent, node.info.name);
  Save(node);
  DeleteIfUnused(node);
}

void VolumeFiles::DeleteIfUnused(FileNode& node) {
  if (node.info.parent != kNoParent || node.opens != 0) return;
  if (node.info.is_local) {
    local_.Remove(node.info.id);
  } else {
    CHECK(blocks_.Resize(node, 0).ok());
    commits_.Put(FileKey(node.info.id), "");
  }
  tree_.Erase(node);
}

void VolumeFiles::Save(const FileNode& node) {
  if (!node.info.is_local) commits_.Put(FileKey(node.info.id), EncodeFile(node.info));
}

void VolumeFiles::SaveState() { commits_.Put(std::string(kStateKey), EncodeState(state_)); }

// ---- Contents ----

StatusOr<FileInfo> VolumeFiles::Open(FileId id) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  ++node->opens;
  return node->Visible();
}

void VolumeFiles::Release(FileId id) {
  MutexLock lock(mutex_);
  const auto node = tree_.Find(id);
  CHECK(node.ok() && (*node)->opens > 0);
  --(*node)->opens;
  DeleteIfUnused(**node);
  commits_.SubmitIfFull();
}

void VolumeFiles::ReleaseAll() {
  MutexLock lock(mutex_);
  for (const FileId id : tree_.Ids()) {
    FileNode& node = **tree_.Find(id);
    node.opens = 0;
    DeleteIfUnused(node);
  }
}

StatusOr<size_t> VolumeFiles::Read(FileId id, uint64_t offset, std::span<char> out) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileNode* const node, tree_.Find(id));
  if (node->info.is_local) {
    lock.Unlock();
    return local_.Read(id, offset, out);
  }
  const uint64_t size = node->Visible().size;
  out = out.first(std::min<uint64_t>(out.size(), size - std::min(size, offset)));
  const BlockRead rest = blocks_.BeginRead(*node, offset, out);
  lock.Unlock();
  RETURN_IF_ERROR(rest.Finish(reader_));
  return out.size();
}

Status VolumeFiles::CheckCanGrow(const FileNode& file, uint64_t size) const {
  if (size > kMaxFileBytes) return Status(StatusCode::kOutOfRange, "the file would be too large");
  // A page that has been begun may be completed.
  const bool adds_page = file.info.BlocksFor(size) > file.info.BlocksFor(file.Visible().size);
  if (file.info.kind == FileKind::kTable && !file.info.is_local && adds_page &&
      size > kSmallTableBytes && options_.is_space_short())
    return ResourceExhausted("the disks of the volume are nearly full");
  return OkStatus();
}

StatusOr<size_t> VolumeFiles::Write(FileId id, uint64_t offset, std::string_view bytes) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  RETURN_IF_ERROR(CheckCanGrow(*node, std::min(offset, kMaxFileBytes + 1) + bytes.size()));
  if (node->info.is_local) {
    lock.Unlock();
    return WriteLocal(id, offset, bytes);
  }
  const uint64_t old_size = node->info.size;
  RETURN_IF_ERROR(blocks_.Write(*node, offset, bytes));
  if (node->info.size != old_size) Save(*node);
  commits_.SubmitIfFull();
  return bytes.size();
}

StatusOr<size_t> VolumeFiles::WriteLocal(FileId id, uint64_t offset, std::string_view bytes) {
  ASSIGN_OR_RETURN(const size_t written, local_.Write(id, offset, bytes));
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  node->info.size = std::max(node->info.size, offset + written);
  return written;
}

Status VolumeFiles::Resize(FileId id, uint64_t size) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  RETURN_IF_ERROR(CheckCanGrow(*node, size));
  RETURN_IF_ERROR(node->info.is_local ? local_.Resize(id, size) : blocks_.Resize(*node, size));
  node->info.size = size;
  Save(*node);
  commits_.SubmitIfFull();
  return OkStatus();
}

// ---- Commits ----

void VolumeFiles::Sync(Done done) {
  MutexLock lock(mutex_);
  commits_.Submit();
  if (SIM_BROKEN(kSyncReturnsEarly)) return done(OkStatus());
  lock.Unlock();
  waiters_.AwaitDurable(std::move(done));
}

void VolumeFiles::Poll() {
  MutexLock lock(mutex_);
  commits_.Submit();
  commits_.EvictApplied();
}

bool VolumeFiles::initialized() {
  MutexLock lock(mutex_);
  return state_.initialized;
}

void VolumeFiles::Format(std::string_view label_key, std::string_view label) {
  MutexLock lock(mutex_);
  CHECK(!state_.initialized);
  const std::vector<FileId> ids = tree_.Ids();
  for (const FileId id : ids) {
    FileNode& node = **tree_.Find(id);
    tree_.Move(node, kNoParent, node.info.name);
  }
  for (const FileId id : ids) DeleteIfUnused(**tree_.Find(id));
  commits_.Put(std::string(label_key), std::string(label));
  SaveState();
}

void VolumeFiles::MarkInitialized() {
  MutexLock lock(mutex_);
  state_.initialized = true;
  SaveState();
}

}  // namespace sixfold::storage::files
