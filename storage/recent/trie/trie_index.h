// The file `index` of a TrieEnv is a PATRICIA trie with 16 slots per node. It leads from a key to
// the newest version of that key (version_log.h).
//
// A key is a string of digits, three for each byte: 1 (the byte exists), the high nibble and the
// low nibble. All digits after the end are 0, so the order of digits is the byte order of keys.
// The position of a digit is 4 * byte + 0, 1 or 2.
//
// A slot is one 64-bit word:
//
//   bits  0-31  target    the offset of a node or a version, divided by 8, or 0 for none
//   bits 32-47  position  the position at which the target branches, or 0xffff for a version
//   bits 48-63  check     makes the XOR of the four 16-bit parts equal to the node's tag
//
// Invariants:
// 1. All keys below a node have the same digits before its position, and each is in the slot of its
//    digit at that position. Positions increase along a path. The root has position 0.
// 2. Nothing is moved or removed. Every change is one store to a slot, after its target has been
//    written. Readers therefore need no lock, and a writer may crash at any instruction.
// 3. No version below a node has an LSN above the node's `newest`, once that LSN is published.
// 4. A tag is odd and depends on the environment and the node. A slot with one flipped bit, a
//    zeroed slot and almost every misplaced slot fail the check, so they cannot hide a version.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <string_view>

#include "core/base/bytes.h"
#include "storage/recent/env/mapped_file.h"
#include "storage/recent/env/mirrored_number.h"

namespace sixfold::storage {

/// Nodes and versions are aligned to this many bytes, and their offsets are stored in these units.
inline constexpr size_t kTrieUnitBytes = 8;
inline constexpr int kTrieFanout = 16;
/// The result of FirstDifference() for equal keys. It is greater than every position.
inline constexpr uint32_t kNoDifference = UINT32_MAX;

/// Returns the digit of `key` at `position`.
inline int DigitAt(std::string_view key, uint32_t position) {
  const size_t byte = position / 4;
  const unsigned digits = byte < key.size() ? 0x100u | static_cast<uint8_t>(key[byte]) : 0;
  return static_cast<int>(digits >> (8 - 4 * (position % 4)) & 15);
}

/// Returns the first position at which the digits of two keys differ, or kNoDifference.
inline uint32_t FirstDifference(std::string_view a, std::string_view b) {
  const size_t common = std::min(a.size(), b.size());
  uint32_t byte = 0;
  while (byte + 8 <= common &&
         LoadFixed<uint64_t>(a.data() + byte) == LoadFixed<uint64_t>(b.data() + byte)) {
    byte += 8;
  }
  while (byte < common && a[byte] == b[byte]) ++byte;
  if (byte == common) return a.size() == b.size() ? kNoDifference : 4 * byte;
  return 4 * byte + (((a[byte] ^ b[byte]) & 0xf0) != 0 ? 1 : 2);
}

/// The start of the file.
struct TrieHeader {
  uint64_t magic;
  uint64_t seed;  // The hash of the environment's path.
  MirroredNumber<Safer::kLower> commits;
};

struct TrieNode {
  std::atomic<uint64_t> slots[kTrieFanout];
  MirroredNumber<Safer::kHigher> newest;
};
static_assert(sizeof(TrieNode) == 144);

/// The contents of a slot.
struct TrieSlot {
  static constexpr uint16_t kVersion = 0xffff;

  uint32_t target = 0;
  uint16_t position = kVersion;

  bool empty() const { return target == 0; }
  bool is_node() const { return position != kVersion; }
};

/// A node, and one of its slots.
struct TrieStep {
  TrieNode* node;
  uint64_t empty_word;  // The word of an empty slot of this node, which includes the node's tag.
  uint32_t position;
  int digit = 0;

  /// Loads the slot. Returns false if it is corrupt.
  bool Load(TrieSlot* slot) const {
    const uint64_t word = node->slots[digit].load(std::memory_order_acquire);
    *slot = Decode(word);
    return Fold(word ^ empty_word) == 0 && slot->position > position && slot->target < kMaxTarget;
  }
  /// Stores the slot, which publishes its target.
  void Store(TrieSlot slot) const {
    node->slots[digit].store(Encode(slot, Fold(empty_word)), std::memory_order_release);
  }
  /// Returns true if the slot is empty and intact.
  bool IsEmpty() const { return node->slots[digit].load(std::memory_order_relaxed) == empty_word; }

  static TrieSlot Decode(uint64_t word) {
    return {static_cast<uint32_t>(word), static_cast<uint16_t>(word >> 32)};
  }
  static uint64_t Encode(TrieSlot slot, uint16_t tag) {
    const uint64_t word = slot.target | uint64_t{slot.position} << 32;
    return word | static_cast<uint64_t>(Fold(word) ^ tag) << 48;
  }

 private:
  static constexpr uint32_t kMaxTarget =
      (MappedFile::kMapBytes - sizeof(TrieNode)) / kTrieUnitBytes;

  static uint16_t Fold(uint64_t word) {
    word ^= word >> 32;
    return static_cast<uint16_t>(word ^ word >> 16);
  }
};

/// Locates the nodes in a mapping of the file. It does not own the mapping.
class TrieIndex {
 public:
  static constexpr uint64_t kMagic = 0x34544352'58494653;  // "SFIXRCT4"
  static constexpr TrieSlot kRoot = {.target = 128 / kTrieUnitBytes, .position = 0};

  TrieIndex(char* map, uint64_t seed) : map_(map), seed_(seed) {}

  TrieHeader& header() const { return *reinterpret_cast<TrieHeader*>(map_); }
  /// Returns true if the header belongs to this environment.
  bool HasValidHeader() const { return header().magic == kMagic && header().seed == seed_; }
  /// Writes the header and an empty root.
  void Format() const {
    header().magic = kMagic;
    header().seed = seed_;
    header().commits.store(0);
    Clear(kRoot);
  }

  TrieNode* NodeAt(uint32_t target) const {
    return reinterpret_cast<TrieNode*>(map_ + size_t{target} * kTrieUnitBytes);
  }
  /// Returns the node that `slot` leads to.
  TrieStep Enter(TrieSlot slot) const {
    const auto tag = static_cast<uint16_t>((seed_ + slot.target) * 0x9e3779b9'7f4a7c15 >> 48 | 1);
    return {NodeAt(slot.target), TrieStep::Encode({}, tag), slot.position};
  }
  /// Writes an empty node at the target of `slot`, and returns it.
  TrieStep Clear(TrieSlot slot) const {
    const TrieStep step = Enter(slot);
    for (auto& word : step.node->slots) word.store(step.empty_word, std::memory_order_relaxed);
    step.node->newest.store(0, std::memory_order_release);
    return step;
  }

 private:
  char* const map_;
  const uint64_t seed_;
};

}  // namespace sixfold::storage
