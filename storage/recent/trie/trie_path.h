// A path from the root of a trie (trie_index.h) to one key. It moves through the keys in their
// order, and verifies every slot and every version that decides where it goes.
//
// The writer may add keys and nodes at any time. A path finds all keys that existed when it last
// started at the root, and always moves in key order. It may miss later keys. Not thread-safe.
#pragma once

#include <absl/container/inlined_vector.h>

#include <span>
#include <string_view>

#include "storage/recent/trie/trie_env.h"

namespace sixfold::storage {

class TriePath {
 public:
  enum Direction { kBackward = -1, kForward = 1 };

  /// Starts at the root. The path may pass over keys that have no version above `changed_after`.
  explicit TriePath(const TrieEnv& env, Lsn changed_after = Lsn())
      : env_(env), changed_after_(changed_after) {
    Reset();
  }

  /// Moves forward to the first key at or after `target`, or backward to the last key before it.
  /// An empty target stands for the start in either direction.
  Status Seek(std::string_view target, Direction direction);
  /// Moves to the neighboring key. Requires valid().
  Status Step(Direction direction);
  /// Returns true if the last Seek() or Step() has found a key.
  bool valid() const { return !steps_.empty(); }
  /// Returns the newest version of the key at the end of the path.
  const LoggedVersion& head() const { return head_; }
  std::span<const TrieStep> steps() const { return {steps_.data(), steps_.size()}; }

  // The writer uses the remaining functions to find the place of a key.
  /// Returns to the root.
  void Reset();
  /// Extends the path from its last node to a key that shares the most leading digits with `key`.
  /// Returns false if the trie is empty.
  StatusOr<bool> DescendToward(std::string_view key);
  /// Removes the nodes that branch after `position`.
  void CutAfter(uint32_t position) {
    while (steps_.back().position > position) steps_.pop_back();
  }
  void Push(const TrieStep& step) { steps_.push_back(step); }
  TrieStep& last() { return steps_.back(); }
  /// Records in the nodes of the path that a key below them has changed. `newest` must not be lower
  /// than in any earlier call.
  void RecordChange(Lsn newest) const;

 private:
  /// Returns the digit that precedes the first slot in `direction`.
  static int DigitBefore(Direction direction) { return direction == kForward ? -1 : kTrieFanout; }
  /// Moves from the key that DescendToward() has found to the neighbor of `target`, which differs
  /// from that key at `difference`.
  Status Correct(std::string_view target, uint32_t difference, Direction direction);
  void EnterNode(TrieSlot slot, Direction direction);

  const TrieEnv& env_;
  const Lsn changed_after_;
  absl::InlinedVector<TrieStep, 16> steps_;
  LoggedVersion head_;
};

}  // namespace sixfold::storage
