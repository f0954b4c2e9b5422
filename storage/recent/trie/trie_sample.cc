// Implements TrieEnv::Sample(). The subtrees of a trie differ widely in size, so it is explored one
// level at a time. A level with too many nodes is thinned out, and the remaining nodes inherit the
// weights of the others.
#include <vector>

#include "storage/recent/trie/trie_env.h"
#include "storage/recent/trie/trie_path.h"

namespace sixfold::storage {

namespace {

constexpr size_t kMinSampledNodes = 96;
/// The bytes that the base store will need for a row in addition to its key and value.
constexpr size_t kStoredRowOverhead = 24;

struct WeightedSlot {
  TrieSlot slot;
  uint64_t weight = 0;
};

/// Returns about `count` of the slots, with the same total weight.
std::vector<WeightedSlot> ThinOut(std::vector<WeightedSlot> slots, size_t count) {
  if (slots.size() <= count) return slots;
  uint64_t total = 0;
  for (const WeightedSlot& one : slots) total += one.weight;
  std::vector<WeightedSlot> kept(1);
  for (const auto& [slot, weight] : slots) {
    if (kept.back().weight >= total / count) kept.emplace_back();
    kept.back().weight += weight;
    if (ScatterBelow(kept.back().weight, slot.target) < weight) kept.back().slot = slot;
  }
  return kept;
}

class TrieSampler {
 public:
  explicit TrieSampler(const TrieEnv& env) : env_(env) {}

  /// Adds the keys at the ends of two paths, and the subtrees between them.
  Status AddBetween(const TriePath& first, const TriePath& last) {
    versions_.push_back({{first.head().target}, 1});
    if (first.head().key == last.head().key) return OkStatus();
    versions_.push_back({{last.head().target}, 1});
    const uint32_t fork = FirstDifference(first.head().key, last.head().key);
    for (const TrieStep& step : first.steps()) {
      const int end = step.position == fork ? DigitAt(last.head().key, fork) : kTrieFanout;
      if (step.position >= fork) RETURN_IF_ERROR(AddSlots(step, step.digit + 1, end, 1));
    }
    for (const TrieStep& step : last.steps()) {
      if (step.position > fork) RETURN_IF_ERROR(AddSlots(step, 0, step.digit, 1));
    }
    return OkStatus();
  }

  Status Finish(size_t keys, KeySample* sample) {
    while (!nodes_.empty()) {
      for (const auto& [slot, weight] :
           ThinOut(std::exchange(nodes_, {}), std::max(4 * keys, kMinSampledNodes)))
        RETURN_IF_ERROR(AddSlots(env_.index().Enter(slot), 0, kTrieFanout, weight));
    }
    for (const auto& [slot, weight] : ThinOut(std::move(versions_), keys)) {
      LoggedVersion logged;
      if (!env_.log().Load(slot.target, &logged)) return env_.CorruptVersion();
      const size_t bytes = logged.key.size() + logged.version.value.size() + kStoredRowOverhead;
      sample->push_back({std::string(logged.key), weight, weight * bytes});
    }
    return OkStatus();
  }

 private:
  Status AddSlots(TrieStep step, int first_digit, int end_digit, uint64_t weight) {
    for (step.digit = first_digit; step.digit < end_digit; ++step.digit) {
      if (step.IsEmpty()) continue;
      TrieSlot slot;
      if (!step.Load(&slot)) return env_.CorruptSlot();
      (slot.is_node() ? nodes_ : versions_).push_back({slot, weight});
    }
    return OkStatus();
  }

  const TrieEnv& env_;
  std::vector<WeightedSlot> nodes_, versions_;
};

}  // namespace

Status TrieEnv::Sample(std::string_view begin, std::string_view end, size_t keys,
                       KeySample* sample) const {
  TriePath first(*this), last(*this);
  RETURN_IF_ERROR(first.Seek(begin, TriePath::kForward));
  if (!first.valid() || first.head().key >= end) return OkStatus();
  RETURN_IF_ERROR(last.Seek(end, TriePath::kBackward));
  if (!last.valid()) return CorruptSlot();
  TrieSampler sampler(*this);
  RETURN_IF_ERROR(sampler.AddBetween(first, last));
  return sampler.Finish(keys, sample);
}

}  // namespace sixfold::storage
