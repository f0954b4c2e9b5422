#include "storage/copy/transfer/base_compare.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/copy/base_store.h"
#include "storage/lmdb/version_key.h"

namespace sixfold::storage {

namespace {

uint64_t HashRow(uint64_t before, std::string_view key, std::string_view value, Lsn lsn) {
  const uint64_t head[] = {before, lsn.value(), key.size()};
  const std::string_view bytes(reinterpret_cast<const char*>(head), sizeof(head));
  return Checksum64(value, Checksum64(key, Checksum64(bytes)));
}

constexpr size_t kReadBytesPerRowByte = 4;

/// Returns a visitor that stops a scan after `factor` times `bytes`, and sets `*end` to that place.
EntryVisitor StopAfterReading(size_t bytes, size_t factor, std::string* end) {
  return [=, read = size_t{0}](std::string_view stored, size_t more) mutable {
    const bool stops = read / factor > bytes;
    if (stops) *end = RangeEnd(stored);
    read += more;
    return !stops;
  };
}

struct Walk {
  RangeDigest digest;
  bool whole = false;  // True if the walk reached `digest.end`.
};

Walk WalkRange(const BaseExport& copy, std::string_view begin, std::string_view end, size_t bytes) {
  Walk walk;
  walk.digest.end = end;
  size_t seen = 0;
  std::string bucket;  // The bucket of the previous key, if that was a long key.
  const RowVisitor visit = [&](std::string_view key, std::string_view value,
                               Lsn lsn) -> StatusOr<bool> {
    const std::string_view stem = IsLongKey(key) ? key.substr(0, kMaxPlainKeyBytes) : "";
    if (seen >= bytes && (stem.empty() || stem != bucket)) {
      walk.digest.end = RangeEnd(key);
      return false;
    }
    if (stem != bucket) bucket = stem;
    walk.digest.hash = HashRow(walk.digest.hash, key, value, lsn);
    seen += key.size() + value.size();
    return true;
  };
  const CorruptionVisitor on_corruption = [&](const Status& corruption) {
    walk.digest.corruption.Update(corruption);
  };
  const Status walked = copy.Visit(begin, end, visit, on_corruption,
                                   StopAfterReading(bytes, kReadBytesPerRowByte, &walk.digest.end));
  walk.digest.corruption.Update(walked);
  walk.whole = walked.ok();
  return walk;
}

/// Hashes ascending rows together with the changes that lie among them.
class ChangedRowHasher {
 public:
  ChangedRowHasher(CheckpointKeyIterator& changes, std::span<const DroppedPrefix> dropped)
      : changes_(changes), dropped_(dropped) {}

  Status NextChange() {
    ASSIGN_OR_RETURN(has_change_, changes_.Next(&key_, &versions_));
    return OkStatus();
  }

  Status AddRow(std::string_view key, std::string_view value, Lsn lsn) {
    while (has_change_ && key_ < key) RETURN_IF_ERROR(AddChange());
    if (!has_change_ || key_ != key) Add(key, value, lsn);
    return OkStatus();
  }

  StatusOr<uint64_t> Finish() {
    while (has_change_) RETURN_IF_ERROR(AddChange());
    return hash_;
  }

 private:
  Status AddChange() {
    const CheckpointVersion& newest = versions_.back();
    if (newest.kind != MutationKind::kDelete) Add(key_, newest.value, newest.lsn);
    return NextChange();
  }

  void Add(std::string_view key, std::string_view value, Lsn lsn) {
    if (!IsDeadVersion(dropped_, key, lsn)) hash_ = HashRow(hash_, key, value, lsn);
  }

  CheckpointKeyIterator& changes_;
  const std::span<const DroppedPrefix> dropped_;
  bool has_change_ = false;
  std::string_view key_;
  std::vector<CheckpointVersion> versions_;
  uint64_t hash_ = 0;
};

}  // namespace

std::string RangeEnd(std::string_view key) {
  if (!IsLongKey(key)) return std::string(key);
  return std::string(key.substr(0, kMaxPlainKeyBytes)) + '\0';
}

StatusOr<std::vector<RangeDigest>> DigestRange(std::span<const BaseExport* const> copies,
                                               std::string_view begin, std::string_view end,
                                               size_t bytes) {
  std::vector<Walk> walks;
  std::string common(end);
  for (const BaseExport* copy : copies) {
    walks.push_back(WalkRange(*copy, begin, common, bytes));
    if (walks.back().whole) common = LowerEnd(common, walks.back().digest.end);
  }
  if (std::none_of(walks.begin(), walks.end(), [](const Walk& walk) { return walk.whole; }))
    return walks.empty() ? Unavailable("no copy to compare") : walks[0].digest.corruption;
  std::vector<RangeDigest> digests;
  for (size_t i = 0; i < walks.size(); ++i) {
    if (walks[i].digest.end != common) walks[i] = WalkRange(*copies[i], begin, common, SIZE_MAX);
    digests.push_back(std::move(walks[i].digest));
  }
  return digests;
}

StatusOr<RangeDigest> DigestWithChanges(const BaseExport& copy, CheckpointBatch& changes,
                                        std::string_view begin, std::string_view end,
                                        size_t bytes) {
  ASSIGN_OR_RETURN(const auto keys, changes.Keys(begin, end));
  ChangedRowHasher hasher(*keys, changes.dropped());
  RETURN_IF_ERROR(hasher.NextChange());
  const RowVisitor add = [&](std::string_view key, std::string_view value,
                             Lsn lsn) -> StatusOr<bool> {
    RETURN_IF_ERROR(hasher.AddRow(key, value, lsn));
    return true;
  };
  RangeDigest digest{.end = std::string(end)};
  RETURN_IF_ERROR(copy.Visit(
      begin, end, add, [&](const Status& found) { digest.corruption.Update(found); },
      StopAfterReading(bytes, 2 * kReadBytesPerRowByte, &digest.end)));
  RETURN_IF_ERROR(digest.corruption);
  if (digest.end != end) return digest;
  ASSIGN_OR_RETURN(digest.hash, hasher.Finish());
  return digest;
}

StatusOr<uint64_t> HashOfChunk(std::string_view chunk) {
  ASSIGN_OR_RETURN(const auto rows, RowsOfChunk(chunk));
  uint64_t hash = 0;
  for (const BaseGroup::ImportedRow& row : rows) hash = HashRow(hash, row.key, row.value, row.lsn);
  return hash;
}

}  // namespace sixfold::storage
