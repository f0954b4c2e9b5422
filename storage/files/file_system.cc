#include "storage/files/file_system.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::storage::files {
namespace {

Status CheckIsEmpty(const FileNode& node) {
  return node.children.empty() ? OkStatus() : FailedPrecondition("the directory is not empty");
}

}  // namespace

// ---- Names ----

StatusOr<FileInfo> FileSystem::Stat(FileId id) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileNode* const node, tree_.Find(id));
  return node->Visible();
}

StatusOr<FileInfo> FileSystem::Lookup(FileId directory, std::string_view name) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileNode* const node, tree_.FindChild(directory, name));
  return node->Visible();
}

StatusOr<std::vector<FileInfo>> FileSystem::List(FileId directory) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileNode* const node, tree_.Find(directory));
  std::vector<FileInfo> entries;
  for (const auto& [name, id] : node->children) entries.push_back((*tree_.Find(id))->Visible());
  return entries;
}

StatusOr<FileClass> FileSystem::Classify(FileId directory, std::string_view name) {
  ASSIGN_OR_RETURN(const std::string path, tree_.PathOf(directory, name));
  FileClass found = options_.classify(path);
  if (found.is_forbidden) return Status(StatusCode::kPermissionDenied, "the name is forbidden");
  found.is_local |= (*tree_.Find(directory))->info.is_local;
  return found;
}

StatusOr<FileInfo> FileSystem::CreateFile(FileId directory, std::string_view name, uint32_t mode) {
  return Create({.parent = directory, .name = std::string(name), .mode = mode});
}

StatusOr<FileInfo> FileSystem::CreateDirectory(FileId directory, std::string_view name,
                                               uint32_t mode) {
  return Create(
      {.parent = directory, .name = std::string(name), .kind = FileKind::kDirectory, .mode = mode});
}

StatusOr<FileInfo> FileSystem::Create(FileInfo file) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileClass found, Classify(file.parent, file.name));
  if (tree_.FindChild(file.parent, file.name).ok()) return AlreadyExists("the name is in use");
  file.id = std::exchange(next_id_, next_id_ + 1);
  file.is_local = found.is_local;
  if (file.kind != FileKind::kDirectory) file.kind = found.kind;
  if (file.is_local) RETURN_IF_ERROR(local_.Create(file.id));
  Save(tree_.Add(file));
  EndChange();
  return file;
}

Status FileSystem::Remove(FileId directory, std::string_view name) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.FindChild(directory, name));
  RETURN_IF_ERROR(CheckIsEmpty(*node));
  Unlink(*node);
  EndChange();
  return OkStatus();
}

Status FileSystem::Rename(FileId directory, std::string_view name, FileId new_directory,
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
  EndChange();
  return OkStatus();
}

Status FileSystem::SetMode(FileId id, uint32_t mode) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  if (id == kRootId) return OkStatus();  // It has no row, and is always private.
  node->info.mode = mode;
  Save(*node);
  return OkStatus();
}

void FileSystem::Unlink(FileNode& node) {
  tree_.Move(node, kNoParent, node.info.name);
  Save(node);
  DeleteIfUnused(node);
}

void FileSystem::DeleteIfUnused(FileNode& node) {
  if (node.info.parent != kNoParent || node.opens != 0) return;
  node.info.is_local ? local_.Remove(node.info.id) : Delete(node);
  tree_.Erase(node);
}

void FileSystem::Save(const FileNode& node) {
  if (!node.info.is_local) Store(node.info);
}

// ---- Contents ----

StatusOr<FileInfo> FileSystem::Open(FileId id) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  ++node->opens;
  return node->Visible();
}

void FileSystem::Release(FileId id) {
  MutexLock lock(mutex_);
  const auto node = tree_.Find(id);
  CHECK(node.ok() && (*node)->opens > 0);
  --(*node)->opens;
  DeleteIfUnused(**node);
  EndChange();
}

void FileSystem::ReleaseAll() {
  MutexLock lock(mutex_);
  for (const FileId id : tree_.Ids()) {
    FileNode& node = **tree_.Find(id);
    node.opens = 0;
    DeleteIfUnused(node);
  }
}

StatusOr<size_t> FileSystem::Read(FileId id, uint64_t offset, std::span<char> out) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(const FileNode* const node, tree_.Find(id));
  if (node->info.is_local) {
    lock.Unlock();
    return local_.Read(id, offset, out);
  }
  const uint64_t size = node->Visible().size;
  out = out.first(std::min<uint64_t>(out.size(), size - std::min(size, offset)));
  ASSIGN_OR_RETURN(const BlockRead rest, BeginRead(*node, offset, out));
  lock.Unlock();
  RETURN_IF_ERROR(rest.Finish());
  return out.size();
}

Status FileSystem::CheckCanGrow(const FileNode& file, uint64_t size) const {
  if (size > kMaxFileBytes) return Status(StatusCode::kOutOfRange, "the file would be too large");
  // A page that has been begun may be completed.
  const bool adds_page = file.info.BlocksFor(size) > file.info.BlocksFor(file.Visible().size);
  if (file.info.kind == FileKind::kTable && !file.info.is_local && adds_page &&
      size > kSmallTableBytes && options_.is_space_short())
    return ResourceExhausted("the disks of the volume are nearly full");
  return OkStatus();
}

StatusOr<size_t> FileSystem::Write(FileId id, uint64_t offset, std::string_view bytes) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  RETURN_IF_ERROR(CheckCanGrow(*node, std::min(offset, kMaxFileBytes + 1) + bytes.size()));
  if (node->info.is_local) {
    lock.Unlock();
    return WriteLocal(id, offset, bytes);
  }
  const uint64_t old_size = node->info.size;
  RETURN_IF_ERROR(WriteContents(*node, offset, bytes));
  if (node->info.size != old_size) Save(*node);
  EndChange();
  return bytes.size();
}

StatusOr<size_t> FileSystem::WriteLocal(FileId id, uint64_t offset, std::string_view bytes) {
  ASSIGN_OR_RETURN(const size_t written, local_.Write(id, offset, bytes));
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  node->info.size = std::max(node->info.size, offset + written);
  return written;
}

Status FileSystem::Resize(FileId id, uint64_t size) {
  MutexLock lock(mutex_);
  ASSIGN_OR_RETURN(FileNode* const node, tree_.Find(id));
  RETURN_IF_ERROR(CheckCanGrow(*node, size));
  RETURN_IF_ERROR(node->info.is_local ? local_.Resize(id, size) : ResizeContents(*node, size));
  node->info.size = size;
  Save(*node);
  EndChange();
  return OkStatus();
}

}  // namespace sixfold::storage::files
