#include "storage/files/file_tree.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::storage::files {

FileInfo FileNode::Visible() const {
  FileInfo visible = info;
  if (!partial_pages.empty()) visible.size = std::max(visible.size, partial_end);
  return visible;
}

StatusOr<FileSystemState> ReadState(ReadView& view) {
  RowView row;
  ASSIGN_OR_RETURN(const bool exists, view.Get(kStateKey, &row));
  return exists ? DecodeState(row.value) : FileSystemState();
}

FileTree::FileTree() {
  nodes_[kRootId].info = {.id = kRootId, .kind = FileKind::kDirectory, .mode = 0700};
}

StatusOr<FileTree> FileTree::Load(ReadView& view, const FileSystemState& state) {
  FileTree tree;
  const auto cursor = view.NewCursor(kFileKeysBegin, kFileKeysEnd);
  RETURN_IF_ERROR(cursor->SeekForward(kFileKeysBegin));
  while (cursor->Valid()) {
    ASSIGN_OR_RETURN(const FileInfo file, DecodeFile(cursor->row().key, cursor->row().value));
    if (file.id >= state.next_id)
      return Corrupt("file {} has an ID that was never assigned", file.id.value());
    tree.nodes_[file.id].info = file;
    RETURN_IF_ERROR(cursor->Next());
  }
  RETURN_IF_ERROR(view.Verify());
  for (const auto& [id, node] : tree.nodes_) {
    if (node.info.parent == kNoParent) continue;
    const auto parent = tree.nodes_.find(node.info.parent);
    if (parent == tree.nodes_.end() || parent->second.info.kind != FileKind::kDirectory ||
        !parent->second.children.emplace(node.info.name, id).second)
      return Corrupt("file {} ({}) has no place in a directory", id.value(), node.info.name);
  }
  return tree;
}

StatusOr<FileNode*> FileTree::Find(FileId id) {
  const auto found = nodes_.find(id);
  if (found == nodes_.end()) return Status(StatusCode::kNotFound, "no such file");
  return &found->second;
}

StatusOr<FileNode*> FileTree::FindChild(FileId directory, std::string_view name) {
  ASSIGN_OR_RETURN(const FileNode* const parent, Find(directory));
  const auto found = parent->children.find(name);
  return Find(found == parent->children.end() ? kNoParent : found->second);
}

StatusOr<std::string> FileTree::PathOf(FileId directory, std::string_view name) {
  if (name.empty() || name.size() > kMaxNameBytes)
    return InvalidArgument("a file name must have 1 to {} bytes", kMaxNameBytes);
  std::string path(name);
  while (directory != kRootId) {
    ASSIGN_OR_RETURN(const FileNode* const node, Find(directory));
    if (node->info.kind != FileKind::kDirectory) return NotFound("no such directory");
    path = node->info.name + "/" + path;
    directory = node->info.parent;
  }
  return path;
}

StatusOr<FileNode*> FileTree::FindPath(std::string_view path) {
  FileId directory = kRootId;
  for (size_t slash; (slash = path.find('/')) != path.npos; path.remove_prefix(slash + 1)) {
    ASSIGN_OR_RETURN(const FileNode* const node, FindChild(directory, path.substr(0, slash)));
    directory = node->info.id;
  }
  return FindChild(directory, path);
}

std::vector<FileId> FileTree::Ids() const {
  std::vector<FileId> ids;
  for (const auto& [id, node] : nodes_)
    if (id != kRootId) ids.push_back(id);
  std::ranges::sort(ids);
  return ids;
}

FileNode& FileTree::Add(FileInfo info) {
  const FileId id = info.id;
  CHECK(nodes_.at(info.parent).children.emplace(info.name, id).second);
  const auto [added, is_new] = nodes_.emplace(id, FileNode{std::move(info)});
  CHECK(is_new);
  return added->second;
}

void FileTree::Move(FileNode& node, FileId parent, std::string_view name) {
  if (node.info.parent != kNoParent) nodes_.at(node.info.parent).children.erase(node.info.name);
  if (parent != kNoParent) CHECK(nodes_.at(parent).children.emplace(name, node.info.id).second);
  node.info.parent = parent;
  node.info.name = std::string(name);
}

void FileTree::Erase(const FileNode& node) {
  CHECK(node.info.parent == kNoParent && node.children.empty());
  nodes_.erase(FileId(node.info.id));
}

}  // namespace sixfold::storage::files
