// A block holds consecutive keys of a sorted run (README.md). It is the data of a row value
// (row_value.h), whose checksum covers it:
//
//   for each key:  u16 key size, key, versions
//   for each key:  u16 offset of its entry
//   u16 number of keys
//
// The versions of a key are ordered newest first:
//
//   varint LSN, varint (2 * value size, plus 1 for a tombstone), value
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "storage/copy/checkpoint/checkpoint_batch.h"
#include "storage/copy/format/row_value.h"

namespace sixfold::storage {

/// A key and its encoded versions.
struct RunEntry {
  std::string_view key;
  std::string_view versions;

  /// Stores the newest version at or below `snapshot`, which may be a tombstone, in `*version`.
  /// Returns false if there is none.
  bool Find(Lsn snapshot, StoredVersion* version) const;
  /// Appends the versions to `*to`, by ascending LSN.
  void AppendVersions(std::vector<CheckpointVersion>* to) const;
};

/// Appends the encoding of `versions`, which are puts and deletions by ascending LSN, to `*out`.
void EncodeRunVersions(std::span<const CheckpointVersion> versions, std::string* out);

/// Reads a block, whose bytes must outlive it.
class RunBlock {
 public:
  /// Verifies the block that is stored under `name`. Returns DataLoss if it is corrupt.
  Status Load(std::string_view name, std::string_view stored);

  /// Returns the number of keys, which is not 0.
  size_t size() const { return size_; }
  /// Returns an entry. It stays within the block even if a mapped page has changed since Load().
  RunEntry entry(size_t index) const {
    const size_t end = index + 1 == size_ ? entries_.size() : OffsetOf(index + 1);
    const size_t begin = std::min(OffsetOf(index), end);
    ByteReader in(entries_.substr(begin, end - begin));
    const size_t key_bytes = in.Fixed<uint16_t>();
    const std::string_view key = in.rest().substr(0, key_bytes);
    return {key, in.rest().substr(key.size())};
  }
  /// Returns the number of keys below `key`.
  size_t CountBelow(std::string_view key) const;

 private:
  size_t OffsetOf(size_t index) const {
    return std::min<size_t>(
        LoadFixed<uint16_t>(entries_.data() + entries_.size() + index * sizeof(uint16_t)),
        entries_.size());
  }

  std::string_view entries_;  // The offsets follow directly.
  size_t size_ = 0;
};

/// Builds a block from ascending keys. Every entry must begin within its first 64 KiB.
class RunBlockBuilder {
 public:
  bool empty() const { return offsets_.empty(); }
  /// Returns the size that the block would have with one more entry.
  size_t BytesWith(const RunEntry& entry) const;
  /// Returns the greatest key. The block must not be empty.
  std::string_view last_key() const;

  void Add(const RunEntry& entry);
  /// Returns the bytes to store under `name`, and starts a new block.
  std::string Finish(std::string_view name);

 private:
  std::string entries_;
  std::vector<uint16_t> offsets_;
};

}  // namespace sixfold::storage
