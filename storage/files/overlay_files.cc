#include "storage/files/overlay_files.h"

#include <algorithm>

#include "core/base/sim_hooks.h"

namespace sixfold::storage::files {
namespace {

constexpr size_t kRebaseBatchBlocks = 32;

/// Holds what a rebase knows about the new snapshot.
struct RebaseTarget {
  std::shared_ptr<const FileSnapshot> snapshot;
  FileTree tree;
  ChangedBlocks changes;
  const BlockEquivalence& equivalence;
};

/// Returns the blocks that are not private, and in which the two bases of a file may differ.
std::vector<uint64_t> BlocksThatMayDiffer(const OverlayFile& file, const ChangedBlocks& changes) {
  const BaseFile &old = file.base(), &next = file.next_base();
  const uint64_t shared = old.id == next.id ? std::min(old.limit, next.limit) : 0;
  std::vector<uint64_t> blocks;
  const auto add = [&](uint64_t first, uint64_t end) {
    for (uint64_t block = first; block < end; ++block)
      if (!file.private_blocks().contains(block)) blocks.push_back(block);
  };
  if (const auto changed = changes.find(old.id); changed != changes.end())
    for (const BlockRange& range : changed->second)
      add(range.first, std::min(shared, range.first + range.count));
  add(shared, std::max(old.limit, next.limit));
  std::ranges::sort(blocks);
  blocks.erase(std::unique(blocks.begin(), blocks.end()), blocks.end());
  return blocks;
}

/// Returns true for a log file of which the reader has written every block.
bool IsCompleteLog(const OverlayFile& file) {
  const FileInfo& info = file.info();
  return info.kind == FileKind::kLog && file.private_blocks().size() == info.BlocksFor(info.size);
}

}  // namespace

/// Rebases one file. It holds the mutex for one batch of blocks at a time, and reads the new
/// snapshot without it.
class OverlayFiles::FileRebase {
 public:
  FileRebase(OverlayFiles& owner, RebaseTarget& target, FileId id)
      : owner_(owner), target_(target), id_(id) {}

  Status Run() {
    RETURN_IF_ERROR(WithFile([this](OverlayFile& file) { return Begin(file); }));
    if (!SIM_BROKEN(kRebaseKeepsNoBlocks))
      RETURN_IF_ERROR(ForEachBatch(&FileRebase::KeepDifferingBlocks));
    RETURN_IF_ERROR(WithFile([this](OverlayFile& file) { return Switch(file); }));
    return ForEachBatch(&FileRebase::DropEquivalentBlocks);
  }

 private:
  /// Receives block numbers, and the concatenated contents of these blocks in the new base.
  using BatchStep = Status (FileRebase::*)(OverlayFile& file, std::span<const uint64_t> blocks,
                                           std::string_view contents) const;

  /// Calls `step` under the mutex, unless the file has been deleted.
  Status WithFile(const std::function<Status(OverlayFile&)>& step) const {
    if (owner_.is_closed_) return Aborted("the files are closed");
    MutexLock lock(owner_.mutex_);
    const auto file = owner_.files_.find(id_);
    return file == owner_.files_.end() ? OkStatus() : step(file->second);
  }

  Status Begin(OverlayFile& file) {
    owner_.mutex_.AssertHeld();
    info_ = file.info();
    path_ = owner_.tree_.PathOf(info_.parent, info_.name).value_or("");
    const auto found = target_.tree.FindPath(path_);
    if (found.ok() && (*found)->info.kind == info_.kind)
      base_ = {target_.snapshot, (*found)->info.id, info_.BlocksFor((*found)->info.size)};
    file.BeginRebase(base_);
    blocks_ = BlocksThatMayDiffer(file, target_.changes);
    return OkStatus();
  }

  Status Switch(OverlayFile& file) {
    file.FinishRebase();
    const auto& blocks = file.private_blocks();
    blocks_.clear();
    if (!IsCompleteLog(file)) blocks_.assign(blocks.begin(), blocks.lower_bound(file.base().limit));
    return OkStatus();
  }

  Status ForEachBatch(BatchStep step) const {
    for (std::span<const uint64_t> rest = blocks_; !rest.empty();) {
      const auto batch = rest.first(std::min(rest.size(), kRebaseBatchBlocks));
      rest = rest.subspan(batch.size());
      ASSIGN_OR_RETURN(const std::string contents, ReadNewBase(batch));
      RETURN_IF_ERROR(
          WithFile([&](OverlayFile& file) { return (this->*step)(file, batch, contents); }));
    }
    return OkStatus();
  }

  StatusOr<std::string> ReadNewBase(std::span<const uint64_t> blocks) const {
    const size_t size = info_.block_bytes();
    std::string contents(blocks.size() * size, '\0');
    BlockRead read = BeginBaseRead(base_, info_.kind);
    for (size_t i = 0; i < blocks.size() && blocks[i] < base_.limit; ++i)
      read.Add({blocks[i], 0, std::span(contents).subspan(i * size, size)});
    RETURN_IF_ERROR(read.Finish());
    return contents;
  }

  Status KeepDifferingBlocks(OverlayFile& file, std::span<const uint64_t> blocks,
                             std::string_view contents) const {
    const size_t size = info_.block_bytes();
    const std::string zeros(size, '\0');
    for (size_t i = 0; i < blocks.size(); ++i) {
      const uint64_t block = blocks[i];
      if (file.private_blocks().contains(block)) continue;
      ASSIGN_OR_RETURN(const std::string own, file.ReadBlock(block));
      const std::string_view next =
          block < file.next_base().limit ? contents.substr(i * size, size) : zeros;
      if (!AreEquivalent(file, block, own, next)) RETURN_IF_ERROR(file.Keep(block, own));
    }
    return OkStatus();
  }

  Status DropEquivalentBlocks(OverlayFile& file, std::span<const uint64_t> blocks,
                              std::string_view contents) const {
    const size_t size = info_.block_bytes();
    std::vector<uint64_t> dropped;
    for (size_t i = 0; i < blocks.size() && blocks[i] < file.base().limit; ++i) {
      ASSIGN_OR_RETURN(const std::string own, file.ReadBlock(blocks[i]));
      if (AreEquivalent(file, blocks[i], own, contents.substr(i * size, size)))
        dropped.push_back(blocks[i]);
    }
    file.Drop(dropped);
    return OkStatus();
  }

  bool AreEquivalent(const OverlayFile& file, uint64_t block, std::string_view own,
                     std::string_view next) const {
    const bool is_complete = (block + 1) * own.size() <= file.info().size;
    return own == next || (is_complete && target_.equivalence(path_, own, next));
  }

  OverlayFiles& owner_;
  RebaseTarget& target_;
  const FileId id_;
  FileInfo info_;  // As it was at the beginning.
  std::string path_;
  BaseFile base_;
  std::vector<uint64_t> blocks_;  // The ascending blocks that the current step examines.
};

StatusOr<std::unique_ptr<OverlayFiles>> OverlayFiles::Load(FileSnapshot snapshot,
                                                           FileSystemOptions options) {
  ASSIGN_OR_RETURN(FileTree tree, snapshot.LoadTree());
  std::unique_ptr<OverlayFiles> files(
      new OverlayFiles(std::move(options), std::move(tree), std::move(snapshot)));
  files->ReleaseAll();
  return files;
}

OverlayFiles::OverlayFiles(FileSystemOptions options, FileTree tree, FileSnapshot snapshot)
    : FileSystem(std::move(options), std::move(tree), snapshot.state().next_id),
      snapshot_(std::make_shared<const FileSnapshot>(std::move(snapshot))) {
  for (const FileId id : tree_.Ids()) {
    FileInfo& file = (*tree_.Find(id))->info;
    files_.try_emplace(id, local_files(), file, BaseFile{snapshot_, id, file.BlocksFor(file.size)});
  }
}

StatusOr<BlockRead> OverlayFiles::BeginRead(const FileNode& file, uint64_t offset,
                                            std::span<char> out) {
  return files_.at(file.info.id).BeginRead(offset, out);
}

Status OverlayFiles::WriteContents(FileNode& file, uint64_t offset, std::string_view bytes) {
  return files_.at(file.info.id).Write(offset, bytes);
}

Status OverlayFiles::ResizeContents(FileNode& file, uint64_t size) {
  return files_.at(file.info.id).Resize(size);
}

void OverlayFiles::Store(const FileInfo& file) {
  files_.try_emplace(file.id, local_files(), (*tree_.Find(file.id))->info, BaseFile());
}

void OverlayFiles::Delete(FileNode& file) {
  files_.at(file.info.id).Delete();
  files_.erase(file.info.id);
}

Status OverlayFiles::Rebase(FileSnapshot next, const BlockEquivalence& equivalence) {
  MutexLock lock(mutex_);
  const std::shared_ptr<const FileSnapshot> current = snapshot_;
  const std::vector<FileId> ids = tree_.Ids();
  lock.Unlock();
  ASSIGN_OR_RETURN(ChangedBlocks changes, next.ChangesSince(*current));
  ASSIGN_OR_RETURN(FileTree tree, next.LoadTree());
  RebaseTarget target{std::make_shared<const FileSnapshot>(std::move(next)), std::move(tree),
                      std::move(changes), equivalence};
  for (const FileId id : ids) RETURN_IF_ERROR(FileRebase(*this, target, id).Run());
  lock.Lock();
  snapshot_ = target.snapshot;
  return OkStatus();
}

Status OverlayFiles::CheckSnapshot() {
  MutexLock lock(mutex_);
  const std::shared_ptr<const FileSnapshot> snapshot = snapshot_;
  lock.Unlock();
  ASSIGN_OR_RETURN(const auto view, snapshot->OpenView());
  return ReadState(*view).status();
}

uint64_t OverlayFiles::OverlayBytes() {
  MutexLock lock(mutex_);
  uint64_t bytes = 0;
  for (const auto& [id, file] : files_)
    bytes += file.private_blocks().size() * file.info().block_bytes();
  return bytes;
}

}  // namespace sixfold::storage::files
