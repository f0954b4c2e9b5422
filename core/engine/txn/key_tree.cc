#include "core/engine/txn/key_tree.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/txn/key_head.h"

namespace sixfold::txn {
namespace {

/// This many consecutive inserts of ascending neighbors count as a run, which is expected to go on.
constexpr uint32_t kAscendingRunMin = 6;
constexpr size_t kPrefetchStepBytes = 64;

void PrefetchBytes(const void* address, size_t bytes) {
  for (size_t at = 0; at < bytes; at += kPrefetchStepBytes)
    __builtin_prefetch(static_cast<const char*>(address) + at);
}

}  // namespace

// ---- searching ----

uint32_t KeyTree::CountBelow(const Node& node, std::string_view key, bool* found) {
  const uint64_t head = KeyHead(key, node.prefix_bytes);
  uint32_t low = 0;
  uint32_t high = 0;
  // Counting has no unpredictable branches, which makes it faster than a binary search.
  for (uint32_t i = 0; i < node.count; ++i) low += node.heads[i] < head;
  for (high = low; high < node.count && node.heads[high] == head;) ++high;
  while (low < high) {
    const uint32_t middle = (low + high) / 2;
    const int order = node.items[middle]->key.compare(key);
    if (order == 0) {
      *found = true;
      return middle;
    }
    if (order < 0) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

KeyTree::Position KeyTree::PositionIn(Node* leaf, uint32_t slot, bool found) {
  return {.before = slot > 0 ? leaf->items[slot - 1] : nullptr,
          .lower_bound = slot < leaf->count ? leaf->items[slot] : leaf->upper,
          .found = found,
          .leaf = leaf,
          .slot = slot};
}

/// A key that equals a separator ends in the leaf to its left. Slot 0 therefore occurs only in the
/// first leaf, and the item before any other position is in the same leaf.
KeyTree::Position KeyTree::Find(std::string_view key) const {
  if (root_ == nullptr) return {};
  if (run_leaf_ != nullptr) {
    const Position run = PositionIn(run_leaf_, run_leaf_->next_slot, /*found=*/false);
    if (run.before->key < key && (run.lower_bound == nullptr || key < run.lower_bound->key))
      return run;
  }
  bool found = false;
  Node* node = root_;
  for (uint32_t level = 0; level < inner_levels_; ++level) {
    node = static_cast<Inner*>(node)->children[CountBelow(*node, key, &found)];
    PrefetchBytes(node, level + 1 < inner_levels_ ? sizeof(Inner) : sizeof(Node));
  }
  const uint32_t slot = CountBelow(*node, key, &found);
  return PositionIn(node, slot, found);
}

KeyTree::Item* KeyTree::Last() const {
  const Node* node = root_;
  for (uint32_t level = 0; level < inner_levels_; ++level)
    node = static_cast<const Inner*>(node)->children[node->count];
  return node == nullptr ? nullptr : node->items[node->count - 1];
}

void KeyTree::PrefetchItems(const Node& leaf) {
  if (leaf.next != nullptr) PrefetchBytes(leaf.next, sizeof(Node));
  for (uint32_t i = 0; i < leaf.count; ++i) PrefetchBytes(leaf.items[i], 2 * kPrefetchStepBytes);
}

// ---- inserting ----

template <typename NodeType>
NodeType* KeyTree::NewNode() {
  return new (arena_.Allocate(sizeof(NodeType), alignof(NodeType))) NodeType;
}

void KeyTree::Insert(const Position& position, Item* item) {
  DCHECK(!position.found && (position.leaf == nullptr) == (root_ == nullptr));
  if (root_ == nullptr) root_ = NewNode<Node>();
  Node* const leaf = position.leaf != nullptr ? position.leaf : root_;
  InsertItem(leaf, position.slot, item);
  ++size_;
  leaf->run_length = position.slot == leaf->next_slot ? leaf->run_length + 1 : 1;
  leaf->next_slot = position.slot + 1;
  if (leaf->run_length >= kAscendingRunMin) run_leaf_ = leaf;
  if (leaf->count == kNodeItems) SplitLeaf(leaf);
}

void KeyTree::InsertItem(Node* node, uint32_t slot, Item* item) {
  DCHECK(slot <= node->count && node->count < kNodeItems);
  std::copy_backward(node->heads + slot, node->heads + node->count, node->heads + node->count + 1);
  std::copy_backward(node->items + slot, node->items + node->count, node->items + node->count + 1);
  node->heads[slot] = KeyHead(item->key, node->prefix_bytes);
  node->items[slot] = item;
  ++node->count;
}

/// A leaf that receives a run is split at the end of the run, so that the run leaves full leaves
/// behind.
void KeyTree::SplitLeaf(Node* leaf) {
  const bool in_run = leaf->run_length >= kAscendingRunMin;
  const bool run_moves = in_run && leaf->next_slot == kNodeItems;
  const uint32_t middle = in_run ? std::min(leaf->next_slot, kNodeItems - 1) : kNodeItems / 2;
  Node* const right = NewNode<Node>();
  MoveItems(leaf, middle, middle, right);
  leaf->next_slot = leaf->count;
  leaf->run_length = 0;
  right->next_slot = right->count;
  if (run_moves) run_leaf_ = right;
  AddToParent(leaf, right);
}

void KeyTree::SplitInner(Inner* inner) {
  constexpr uint32_t kMiddle = kNodeItems / 2;
  Inner* const right = NewNode<Inner>();
  MoveItems(inner, kMiddle, kMiddle + 1, right);
  for (uint32_t i = 0; i <= right->count; ++i) {
    right->children[i] = inner->children[kMiddle + 1 + i];
    right->children[i]->parent = right;
  }
  AddToParent(inner, right);
}

void KeyTree::MoveItems(Node* left, uint32_t separator, uint32_t first_moved, Node* right) {
  right->count = left->count - first_moved;
  std::copy_n(left->heads + first_moved, right->count, right->heads);
  std::copy_n(left->items + first_moved, right->count, right->items);
  right->prefix_bytes = left->prefix_bytes;
  right->lower = left->items[separator];
  right->upper = left->upper;
  right->next = left->next;
  left->count = separator;
  left->upper = right->lower;
  left->next = right;
  UpdatePrefix(left);
  UpdatePrefix(right);
}

void KeyTree::UpdatePrefix(Node* node) {
  if (node->lower == nullptr || node->upper == nullptr) return;
  const auto shared = static_cast<uint32_t>(CommonPrefixBytes(node->lower->key, node->upper->key));
  if (shared == node->prefix_bytes) return;
  node->prefix_bytes = shared;
  for (uint32_t i = 0; i < node->count; ++i) node->heads[i] = KeyHead(node->items[i]->key, shared);
}

void KeyTree::AddToParent(Node* left, Node* right) {
  if (left->parent == nullptr) {
    root_ = left->parent = NewNode<Inner>();
    left->parent->children[0] = left;
    ++inner_levels_;
  }
  Inner* const parent = right->parent = left->parent;
  Node** const end = parent->children + parent->count + 1;
  Node** const child = std::find(parent->children, end, left);
  CHECK(child != end);
  std::copy_backward(child + 1, end, end + 1);
  child[1] = right;
  InsertItem(parent, static_cast<uint32_t>(child - parent->children), right->lower);
  if (parent->count == kNodeItems) SplitInner(parent);
}

void KeyTree::Clear() {
  root_ = run_leaf_ = nullptr;
  inner_levels_ = 0;
  size_ = 0;
}

}  // namespace sixfold::txn
