#include "core/engine/types/weights/uca_weights.h"

#include <algorithm>
#include <map>

namespace sixfold::types {
namespace {

/// Holds the weights that have been loaded so far.
template <typename Key>
struct WeightsCache {
  Mutex mutex;
  std::map<Key, std::unique_ptr<UcaWeights>> weights ABSL_GUARDED_BY(mutex);
};

/// Returns the cached weights for `key`, calling `open` on first use. Any string that `key` refers
/// to must remain valid until the program exits.
template <typename Key, typename Open>
const UcaWeights& SharedWeights(const Key& key, const Open& open) {
  static auto& cache = *new WeightsCache<Key>;
  MutexLock lock(cache.mutex);
  auto& weights = cache.weights[key];
  if (weights == nullptr) weights = std::make_unique<UcaWeights>(open(key));
  return *weights;
}

}  // namespace

UcaWeights::UcaWeights(std::unique_ptr<WeightSource> source)
    : contractions_(source->ReadContractions()),
      is_plain_(contractions_.empty()),
      source_(std::move(source)) {
  for (const auto& [text, weights] : contractions_) {
    if (starts_contraction_.size() <= text[0]) starts_contraction_.resize(text[0] + 1);
    starts_contraction_[text[0]] = true;
  }
  for (uint32_t c = 0; c < kAscii; ++c) {
    const auto weights = Of(c, 0);
    is_plain_ = is_plain_ && weights.size() <= 1;
    ascii_[c] = weights.empty() ? 0 : weights[0];
    for (int levels = 1; levels <= 3; ++levels)
      for (uint8_t& first = first_equivalent_[levels - 1][c]; !HaveSameWeights(first, c, levels);)
        ++first;
  }
}

UcaWeights::~UcaWeights() {
  for (auto& page : pages_) delete page.load();
}

const UcaWeights::Page* UcaWeights::BuildPage(uint32_t number) const {
  MutexLock lock(mutex_);
  if (const Page* page = pages_[number].load(std::memory_order_relaxed)) return page;
  const bool has_surrogates = number >= 0xD8 && number < 0xE0;
  auto page = std::make_unique<Page>();
  for (uint32_t i = 0; i <= 256; ++i) {
    for (size_t level = 0; level < 3; ++level)
      page->offsets[level][i] = page->weights[level].size();
    if (i < 256 && !has_surrogates) source_->AppendWeights(number * 256 + i, &page->weights);
  }
  pages_[number].store(page.get(), std::memory_order_release);
  return page.release();
}

bool UcaWeights::HaveSameWeights(uint32_t a, uint32_t b, int levels) const {
  for (int level = 0; level < levels; ++level) {
    if (!std::ranges::equal(Of(a, level), Of(b, level))) return false;
  }
  return true;
}

const LevelWeights* UcaWeights::FindContraction(std::u32string_view text,
                                                size_t* characters) const {
  for (size_t length = text.size(); length >= 2; --length) {
    const auto found = contractions_.find(text.substr(0, length));
    if (found == contractions_.end()) continue;
    *characters = length;
    return &found->second;
  }
  return nullptr;
}

const UcaWeights& SharedTableWeights(std::string_view name) {
  return SharedWeights(name, OpenWeightTable);
}

const UcaWeights& SharedIcuWeights(const IcuOrder& order) {
  return SharedWeights(order, OpenIcuOrder);
}

}  // namespace sixfold::types
