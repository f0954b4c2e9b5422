#include "storage/recent/trie/trie_path.h"

namespace sixfold::storage {

void TriePath::Reset() {
  steps_.erase(steps_.begin(), steps_.end());  // clear() would free the memory.
  steps_.push_back(env_.index().Enter(TrieIndex::kRoot));
}

StatusOr<bool> TriePath::DescendToward(std::string_view key) {
  TrieSlot slot;
  while (true) {
    TrieStep& step = steps_.back();
    step.digit = DigitAt(key, step.position);
    // If the key's own slot is empty, all keys below this node share equally many digits with it.
    for (int tried = 0; tried < kTrieFanout && step.IsEmpty(); ++tried)
      step.digit = (step.digit + kTrieFanout - 1) % kTrieFanout;
    if (!step.Load(&slot)) return env_.CorruptSlot();
    if (!slot.is_node()) break;
    steps_.push_back(env_.index().Enter(slot));
  }
  if (slot.empty() && steps_.size() == 1) return false;
  if (slot.empty()) return env_.CorruptSlot();
  if (!env_.log().Load(slot.target, &head_)) return env_.CorruptVersion();
  return true;
}

Status TriePath::Seek(std::string_view target, Direction direction) {
  Reset();
  if (target.empty()) {
    last().digit = DigitBefore(direction);
    return Step(direction);
  }
  ASSIGN_OR_RETURN(const bool found, DescendToward(target));
  if (!found) {
    steps_.pop_back();
    return OkStatus();
  }
  const uint32_t difference = FirstDifference(target, head_.key);
  if (difference != kNoDifference) return Correct(target, difference, direction);
  return direction == kForward ? OkStatus() : Step(direction);
}

Status TriePath::Correct(std::string_view target, uint32_t difference, Direction direction) {
  const int digit = DigitAt(target, difference);
  size_t kept = steps_.size();
  while (steps_[kept - 1].position > difference) --kept;
  if (steps_[kept - 1].position == difference) {
    // The target belongs in an empty slot of this node.
    steps_[kept - 1].digit = digit;
  } else if ((digit < DigitAt(head_.key, difference)) == (direction == kForward)) {
    // All keys below the slot that this node has taken lie ahead. The nearest of them is wanted.
    if (kept == steps_.size()) return OkStatus();
    steps_[kept++].digit = DigitBefore(direction);
  }
  steps_.erase(steps_.begin() + kept, steps_.end());
  return Step(direction);
}

Status TriePath::Step(Direction direction) {
  while (!steps_.empty()) {
    TrieStep step = steps_.back();
    const int end = DigitBefore(direction == kForward ? kBackward : kForward);
    do {
      step.digit += direction;
    } while (step.digit != end && step.IsEmpty());
    if (step.digit == end) {
      steps_.pop_back();
      continue;
    }
    steps_.back().digit = step.digit;
    TrieSlot slot;
    if (!step.Load(&slot)) return env_.CorruptSlot();
    if (!slot.is_node())
      return env_.log().Load(slot.target, &head_) ? OkStatus() : env_.CorruptVersion();
    EnterNode(slot, direction);
  }
  return OkStatus();
}

/// Keys that are neighbors were usually written at different times, so each is a cache miss.
/// Prefetching all targets of a node lets those misses overlap.
void TriePath::EnterNode(TrieSlot slot, Direction direction) {
  constexpr size_t kCacheLineBytes = 64;
  TrieStep step = env_.index().Enter(slot);
  if (changed_after_ != Lsn() && step.node->newest.load() <= changed_after_.value()) return;
  for (const std::atomic<uint64_t>& word : step.node->slots) {
    const TrieSlot child = TrieStep::Decode(word.load(std::memory_order_relaxed));
    if (child.empty()) continue;
    const char* const address =
        child.is_node() ? reinterpret_cast<const char*>(env_.index().NodeAt(child.target))
                        : env_.log().AddressOf(child.target);
    __builtin_prefetch(address);
    __builtin_prefetch(address + kCacheLineBytes);
  }
  step.digit = DigitBefore(direction);
  steps_.push_back(step);
}

/// Nodes are updated from the last one upward. A node that is current has current ancestors.
void TriePath::RecordChange(Lsn newest) const {
  for (auto step = steps_.rbegin(); step != steps_.rend(); ++step) {
    if (step->node->newest.load(std::memory_order_relaxed) == newest.value()) return;
    step->node->newest.store(newest.value(), std::memory_order_release);
  }
}

}  // namespace sixfold::storage
