#include "storage/copy/runs/run_block.h"

#include "core/base/check.h"

namespace sixfold::storage {

namespace {

bool ReadRunVersion(ByteReader& in, StoredVersion* version) {
  if (in.empty()) return false;
  const Lsn lsn(in.Varint());
  const uint64_t size_and_kind = in.Varint();
  *version = {
      .value = in.Bytes(size_and_kind / 2), .lsn = lsn, .tombstone = size_and_kind % 2 == 1};
  return in.ok();
}

}  // namespace

bool RunEntry::Find(Lsn snapshot, StoredVersion* version) const {
  for (ByteReader in(versions); ReadRunVersion(in, version);) {
    if (version->lsn <= snapshot) return true;
  }
  return false;
}

void RunEntry::AppendVersions(std::vector<CheckpointVersion>* to) const {
  const auto before = std::ssize(*to);
  ByteReader in(versions);
  for (StoredVersion version; ReadRunVersion(in, &version);) {
    const MutationKind kind = version.tombstone ? MutationKind::kDelete : MutationKind::kPut;
    to->push_back({version.lsn, kind, version.value});
  }
  std::reverse(to->begin() + before, to->end());
}

void EncodeRunVersions(std::span<const CheckpointVersion> versions, std::string* out) {
  for (auto version = versions.rbegin(); version != versions.rend(); ++version) {
    CHECK(version->kind != MutationKind::kMax);
    const bool tombstone = version->kind == MutationKind::kDelete;
    PutVarint(out, version->lsn.value());
    PutVarint(out, tombstone ? 1 : 2 * version->value.size());
    if (!tombstone) out->append(version->value);
  }
}

Status RunBlock::Load(std::string_view name, std::string_view stored) {
  StoredVersion block;
  if (!TryDecodeRowValue(name, stored, &block) || block.value.size() < sizeof(uint16_t))
    return Corrupt("block {} of a sorted run fails its checksum", ToHex(name));
  const size_t size = LoadFixed<uint16_t>(&block.value[block.value.size() - sizeof(uint16_t)]);
  const size_t trailer_bytes = (size + 1) * sizeof(uint16_t);
  if (size == 0 || trailer_bytes > block.value.size())
    return Corrupt("block {} of a sorted run is malformed", ToHex(name));
  size_ = size;
  entries_ = block.value.substr(0, block.value.size() - trailer_bytes);
  return OkStatus();
}

size_t RunBlock::CountBelow(std::string_view key) const {
  size_t low = 0, high = size_;
  while (low < high) {
    const size_t middle = (low + high) / 2;
    if (entry(middle).key < key) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

size_t RunBlockBuilder::BytesWith(const RunEntry& entry) const {
  return entries_.size() + entry.key.size() + entry.versions.size() +
         (offsets_.size() + 3) * sizeof(uint16_t);
}

std::string_view RunBlockBuilder::last_key() const {
  CHECK(!empty());
  const char* const entry = &entries_[offsets_.back()];
  return {entry + sizeof(uint16_t), LoadFixed<uint16_t>(entry)};
}

void RunBlockBuilder::Add(const RunEntry& entry) {
  CHECK_LE(entries_.size(), size_t{UINT16_MAX});
  offsets_.push_back(static_cast<uint16_t>(entries_.size()));
  PutFixed(&entries_, static_cast<uint16_t>(entry.key.size()));
  entries_.append(entry.key).append(entry.versions);
}

std::string RunBlockBuilder::Finish(std::string_view name) {
  CHECK(!empty());
  for (const uint16_t offset : offsets_) PutFixed(&entries_, offset);
  PutFixed(&entries_, static_cast<uint16_t>(offsets_.size()));
  std::string stored = EncodeRowValue(name, {.value = entries_});
  entries_.clear();
  offsets_.clear();
  return stored;
}

}  // namespace sixfold::storage
