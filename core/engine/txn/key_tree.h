// KeyTree is an in-memory B+tree that orders items by byte-string keys. It indexes the write set of
// a transaction and the row locks of a large one, which may hold millions of keys.
//
// The tree stores pointers to the caller's items and never removes one. Its nodes are allocated in
// the caller's arena, so that a tree of any size is freed together with that arena.
//
// Two measures keep searches short:
// - All keys in the range of a node share a prefix. The node stores the next eight bytes of each of
//   its keys, called the head, so that a search rarely has to read an item.
// - The tree remembers the end of a run of ascending inserts, and tries that position first.
//
// Invariants:
// 1. The keys of a node are in ascending order, at least `lower` and below `upper`.
// 2. `lower` is the first item of the node's first leaf, and `upper` is the first item of the leaf
//    that follows its last leaf. They are null at the two ends of the tree.
// 3. In an inner node, item i is the `lower` of child i + 1.
// 4. Between two calls, every node has room for one more item.
//
// Threads: the const members may run concurrently; the others need exclusive access.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/arena.h"

namespace sixfold::txn {

class KeyTree {
  struct Node;

 public:
  /// The base class of the items. An item and its key must not move while they are in the tree.
  struct Item {
    std::string_view key;
  };

  /// The result of a search for a key. It is valid until the tree changes.
  struct Position {
    Item* before = nullptr;       // The last item with a lower key, or null.
    Item* lower_bound = nullptr;  // The first item whose key is not lower, or null.
    bool found = false;           // True if `lower_bound` has the key.
    Node* leaf = nullptr;
    uint32_t slot = 0;
  };

  /// `arena` must outlive the tree.
  explicit KeyTree(Arena& arena) : arena_(arena) {}
  KeyTree(const KeyTree&) = delete;
  KeyTree& operator=(const KeyTree&) = delete;

  size_t size() const { return size_; }
  /// Returns the item with the highest key, or null if the tree is empty.
  Item* Last() const;
  Position Find(std::string_view key) const;
  /// Adds `item` at `position`, which is the result of a search that did not find its key.
  void Insert(const Position& position, Item* item);
  /// Forgets all items. The caller resets the arena.
  void Clear();

  /// Calls `visit` with each item whose key is at least `from`, in key order, until a call returns
  /// true. Returns true if one did. `visit` must not insert items.
  template <typename Visit>
  bool AnyFrom(std::string_view from, Visit visit) const {
    const Position start = Find(from);
    uint32_t slot = start.slot;
    for (const Node* leaf = start.leaf; leaf != nullptr; leaf = leaf->next, slot = 0) {
      for (; slot < leaf->count; ++slot) {
        if (visit(*leaf->items[slot])) return true;
      }
      // Neighbors in key order are rarely neighbors in memory.
      if (leaf->next != nullptr) PrefetchItems(*leaf->next);
    }
    return false;
  }

 private:
  static constexpr uint32_t kNodeItems = 32;

  struct Inner;
  struct Node {
    uint32_t count = 0;
    uint32_t prefix_bytes = 0;  // The length of the common prefix of `lower` and `upper`.
    uint32_t next_slot = 0;     // The slot after the item that was inserted last.
    uint32_t run_length = 0;    // The number of consecutive inserts at `next_slot`.
    Item* lower = nullptr;
    Item* upper = nullptr;
    Inner* parent = nullptr;
    Node* next = nullptr;  // The following node of the same level.
    uint64_t heads[kNodeItems];
    Item* items[kNodeItems];
  };
  struct Inner : Node {
    Node* children[kNodeItems + 1];
  };

  template <typename NodeType>
  NodeType* NewNode();
  /// Returns the number of items in `node` whose keys are below `key`. Sets `*found` if one of the
  /// others has that key.
  static uint32_t CountBelow(const Node& node, std::string_view key, bool* found);
  static Position PositionIn(Node* leaf, uint32_t slot, bool found);
  static void InsertItem(Node* node, uint32_t slot, Item* item);
  /// Moves the items from `first_moved` on into the empty node `right`. The item at `separator`
  /// becomes the boundary between the nodes, and `left` keeps the items before it.
  static void MoveItems(Node* left, uint32_t separator, uint32_t first_moved, Node* right);
  /// Extends the prefix of a node whose range has become narrower.
  static void UpdatePrefix(Node* node);
  static void PrefetchItems(const Node& leaf);
  void SplitLeaf(Node* leaf);
  void SplitInner(Inner* inner);
  /// Adds `right`, which was split off `left`, to their parent.
  void AddToParent(Node* left, Node* right);

  Arena& arena_;
  Node* root_ = nullptr;
  uint32_t inner_levels_ = 0;
  size_t size_ = 0;
  Node* run_leaf_ = nullptr;  // The leaf that last received a run of ascending keys, or null.
};

}  // namespace sixfold::txn
