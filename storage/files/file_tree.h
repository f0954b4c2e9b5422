// FileTree holds the names and attributes of all files and directories in memory. It does no I/O,
// and is not thread-safe.
//
// Invariant: a node is among the children of its parent under its name, unless it is the root or
// its parent is kNoParent.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "storage/client/volume.h"
#include "storage/files/file_rows.h"

namespace sixfold::storage::files {

struct FileNode {
  FileInfo info;
  std::map<std::string, FileId, std::less<>> children = {};
  uint64_t opens = 0;
  /// The pages of which only a first part has been written, by block number.
  std::map<uint64_t, std::string> partial_pages = {};
  uint64_t partial_end = 0;  // The end of the last write that left such a page.

  /// Returns the attributes as the users of the file see them.
  FileInfo Visible() const;
};

/// Returns the state of an empty file system if the volume has none.
StatusOr<FileSystemState> ReadState(ReadView& view);

class FileTree {
 public:
  /// Creates a tree with an empty root directory.
  FileTree();
  /// Reads all files. Returns DataLoss if they do not form a tree, or the error of the view.
  static StatusOr<FileTree> Load(ReadView& view, const FileSystemState& state);

  /// Returns a node, which is valid until Erase(), or NotFound.
  StatusOr<FileNode*> Find(FileId id);
  StatusOr<FileNode*> FindChild(FileId directory, std::string_view name);
  /// Returns the path of an entry of a directory, such as "base/1/1259". Returns NotFound if the
  /// directory does not exist, and InvalidArgument if the name is too long.
  StatusOr<std::string> PathOf(FileId directory, std::string_view name);
  /// Returns the node that has such a path, or NotFound.
  StatusOr<FileNode*> FindPath(std::string_view path);
  /// Returns the IDs of all nodes other than the root, in ascending order.
  std::vector<FileId> Ids() const;

  /// Adds a node. Its parent must exist, and its name must be free.
  FileNode& Add(FileInfo info);
  /// Gives a node a free name in another directory, or with kNoParent takes it out of the tree.
  void Move(FileNode& node, FileId parent, std::string_view name);
  /// Destroys a node that is out of the tree.
  void Erase(const FileNode& node);

 private:
  std::unordered_map<FileId, FileNode> nodes_;
};

}  // namespace sixfold::storage::files
