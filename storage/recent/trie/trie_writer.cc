#include "storage/recent/trie/trie_writer.h"

#include <algorithm>

#include "core/base/check.h"

namespace sixfold::storage {
namespace {

constexpr size_t kBytesPerMark = 8 << 10;
// A file grows by its own size, within these limits. Allocating the pages delays commits.
constexpr size_t kMinGrowthBytes = 32 << 10;
constexpr size_t kMaxGrowthBytes = 256 << 10;
// A mutation of a short key takes this many times its size in the log if it adds a node.
constexpr size_t kTrieBytesPerLogByte = 8;

Status GrowTo(MappedFile& file, size_t bytes) {
  if (bytes <= file.size()) return OkStatus();
  const size_t step = std::clamp(file.size(), kMinGrowthBytes, kMaxGrowthBytes);
  return file.Grow((bytes - file.size() + step - 1) / step * step);
}

uint32_t TargetOf(size_t offset) { return static_cast<uint32_t>(offset / kTrieUnitBytes); }

}  // namespace

StatusOr<std::unique_ptr<TrieWriter>> TrieWriter::Create(const std::string& directory) {
  ASSIGN_OR_RETURN(auto env, TrieEnv::Create(directory));
  std::unique_ptr<TrieWriter> writer(new TrieWriter(std::move(env)));
  RETURN_IF_ERROR(writer->Reserve(0));
  writer->env_->index().Format();
  for (const MappedFile* file : {&writer->env_->index_file(), &writer->env_->log_file()}) {
    ASSIGN_OR_RETURN(writer->files_.emplace_back(), WatchedFile::At(file->path()));
  }
  return writer;
}

Status TrieWriter::Verify() const {
  for (const WatchedFile& file : files_) RETURN_IF_ERROR(file.Check());
  return VerifyHeader();
}

Status TrieWriter::VerifyHeader() const {
  const TrieIndex& index = env_->index();
  const auto& commits = index.header().commits;
  if (index.HasValidHeader() && commits.intact() && commits.load() == commits_) return OkStatus();
  return env_->Failed(Corrupt("its header was overwritten"));
}

Status TrieWriter::Commit() {
  env_->index().header().commits.store(++commits_, std::memory_order_release);
  return OkStatus();
}

void TrieWriter::Abort() {
  path_.Reset();
  path_key_.clear();
}

// ---- adding versions ----

Status TrieWriter::Reserve(size_t version_bytes) {
  // The slack also keeps every node away from the end of the mapping.
  RETURN_IF_ERROR(GrowTo(env_->index_file(), end_.index_bytes + VersionLog::kSlackBytes));
  return GrowTo(env_->log_file(), end_.log_bytes + version_bytes + VersionLog::kSlackBytes);
}

Status TrieWriter::Put(std::string_view key, const RecentVersion& version) {
  RETURN_IF_ERROR(Reserve(VersionLog::MaxBytes(key, version.value)));
  std::string_view neighbor;
  ASSIGN_OR_RETURN(const uint32_t difference, Locate(key, &neighbor));
  RETURN_IF_ERROR(difference == kNoDifference ? AddVersion(path_.head(), key, version)
                                              : AddKey(key, version, difference, neighbor));
  path_key_.assign(key);
  return OkStatus();
}

StatusOr<uint32_t> TrieWriter::Locate(std::string_view key, std::string_view* neighbor) {
  *neighbor = path_key_;
  uint32_t difference = FirstDifference(key, path_key_);
  path_.CutAfter(difference);
  if (difference != kNoDifference) {
    // Another key shares more digits only if a node branches here and has such keys in a slot.
    TrieStep& branch = path_.last();
    if (branch.position != difference) return difference;
    branch.digit = DigitAt(key, difference);
    if (branch.IsEmpty()) return difference;
  }
  ASSIGN_OR_RETURN(const bool found, path_.DescendToward(key));
  if (!found) return env_->CorruptSlot();
  *neighbor = path_.head().key;
  difference = FirstDifference(key, *neighbor);
  path_.CutAfter(difference);
  return difference;
}

Status TrieWriter::AddKey(std::string_view key, const RecentVersion& version, uint32_t difference,
                          std::string_view neighbor) {
  TrieStep& parent = path_.last();
  parent.digit = DigitAt(key, parent.position);
  TrieSlot present;
  const bool has_slot = parent.position == difference;
  if (!parent.Load(&present) || present.empty() != has_slot) return env_->CorruptSlot();
  const TrieSlot added = Append(key, version, {});
  if (has_slot) {
    path_.RecordChange(end_.newest);
    parent.Store(added);
    return OkStatus();
  }
  const TrieSlot new_node = {TargetOf(end_.index_bytes), static_cast<uint16_t>(difference)};
  end_.index_bytes += sizeof(TrieNode);
  TrieStep branch = env_->index().Clear(new_node);
  branch.digit = DigitAt(neighbor, difference);
  branch.Store(present);
  branch.digit = DigitAt(key, difference);
  branch.Store(added);
  const TrieStep link = parent;
  path_.Push(branch);
  path_.RecordChange(end_.newest);
  link.Store(new_node);
  return OkStatus();
}

Status TrieWriter::AddVersion(const LoggedVersion& head, std::string_view key,
                              const RecentVersion& version) {
  const RecentVersion& newest = head.version;
  if (newest.lsn > version.lsn) return OkStatus();  // A slice is applied again.
  VersionLinks links = head.links;
  if (newest.lsn < version.lsn) {
    ASSIGN_OR_RETURN(links, LinksAfter(head));
  } else {
    // A slice is applied again, or a later part of a large transaction changes the same key.
    if (!VersionLog::VerifyValue(head)) return env_->CorruptVersion();
    if (newest.tombstone == version.tombstone && newest.value == version.value) return OkStatus();
    AddDigestChange(&digest_changes_, newest.lsn,
                    -VersionDigest(key, newest.lsn, newest.tombstone, newest.value));
  }
  const TrieSlot added = Append(key, version, links);
  path_.RecordChange(end_.newest);
  path_.last().Store(added);
  return OkStatus();
}

StatusOr<VersionLinks> TrieWriter::LinksAfter(const LoggedVersion& head) const {
  const uint32_t number = head.links.number + 1;
  const uint32_t wanted = number & (number - 1);
  if (wanted == 0) return VersionLinks{number, head.target, 0};
  if (wanted == head.links.number) return VersionLinks{number, head.target, head.target};
  LoggedVersion step = head;
  while ((step.links.number & (step.links.number - 1)) > wanted) {
    if (!env_->log().Load(step.links.skip, &step)) return env_->CorruptVersion();
  }
  return VersionLinks{number, head.target, step.links.skip};
}

TrieSlot TrieWriter::Append(std::string_view key, const RecentVersion& version,
                            const VersionLinks& links) {
  if (end_.log_bytes >= next_mark_bytes_) {
    marks_.push_back(end_);
    next_mark_bytes_ = end_.log_bytes + kBytesPerMark;
  }
  const TrieSlot slot = {.target = TargetOf(end_.log_bytes)};
  end_.log_bytes = env_->log().Write(end_.log_bytes, key, version, links);
  end_.newest = std::max(end_.newest, version.lsn);
  AddDigestChange(&digest_changes_, version.lsn,
                  VersionDigest(key, version.lsn, version.tombstone, version.value));
  return slot;
}

StatusOr<std::optional<RecentVersion>> TrieWriter::NewestBefore(std::string_view key, Lsn lsn) {
  RecentVersion version;
  ASSIGN_OR_RETURN(const bool found, env_->Find(key, lsn - 1, &version));
  return found ? std::optional(version) : std::nullopt;
}

// ---- freeing space ----

size_t TrieWriter::GrowthFor(size_t log_bytes) const {
  // Only small mutations grow by that factor, and a slice has a limited number of them.
  constexpr size_t kMaxOverheadBytes = size_t{8} << 20;
  return log_bytes + std::min(kTrieBytesPerLogByte * log_bytes, kMaxOverheadBytes);
}

bool TrieWriter::IsWasteful() const {
  const size_t trimmed_bytes = trimmed_.bytes() - Extent().bytes();
  return trimmed_bytes > 0 && trimmed_bytes >= live_bytes();
}

void TrieWriter::Trim(Lsn up_to) {
  for (; !marks_.empty() && marks_.front().newest <= up_to; marks_.pop_front())
    trimmed_ = marks_.front();
  if (end_.newest <= up_to) trimmed_ = end_;
}

StatusOr<bool> TrieWriter::CopyTo(TrieWriter& target, Lsn above, size_t entries,
                                  CopyPosition* position) const {
  if (position->copied == 0) *position = {trimmed_.log_bytes, end_.log_bytes};
  CHECK_LE(position->seen_end, end_.log_bytes);
  // The log that has arrived since the last step is copied in addition, so that the copy ends.
  const size_t extra_end = position->copied + (end_.log_bytes - position->seen_end);
  position->seen_end = end_.log_bytes;
  RETURN_IF_ERROR(target.Begin());
  LoggedVersion logged;
  while (position->copied < end_.log_bytes && entries > 0) {
    if (!env_->log().Load(TargetOf(position->copied), &logged) || !VersionLog::VerifyValue(logged))
      return env_->CorruptVersion();
    if (logged.version.lsn > above) RETURN_IF_ERROR(target.Put(logged.key, logged.version));
    if (position->copied >= extra_end) --entries;
    position->copied = env_->log().OffsetAfter(logged);
  }
  RETURN_IF_ERROR(target.Commit());
  return position->copied == end_.log_bytes;
}

}  // namespace sixfold::storage
