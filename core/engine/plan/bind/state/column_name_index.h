// Finds a column of a wide table by name without comparing all names.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>

#include "core/engine/types/names.h"

namespace sixfold::plan {

class ColumnNameIndex {
 public:
  /// Returns the position of the only element of `names` that equals `name`. Returns nullopt if
  /// there is no such element or a scan is cheaper, and the caller must then scan the names.
  /// `names` must be the same list in every call, but may have grown.
  std::optional<uint32_t> Find(std::span<const std::string> names, std::string_view name) {
    if (names.size() < kMinNames || ++lookups_ <= kLookupsBeforeIndexing) return std::nullopt;
    for (; indexed_ < names.size(); ++indexed_) {
      const auto [entry, is_new] = positions_.try_emplace(LowerName(names[indexed_]), indexed_);
      if (!is_new) entry->second = std::nullopt;
    }
    const auto entry = positions_.find(LowerName(name));
    return entry == positions_.end() ? std::nullopt : entry->second;
  }

 private:
  static constexpr size_t kMinNames = 64;
  static constexpr uint32_t kLookupsBeforeIndexing = 16;

  uint32_t lookups_ = 0;
  uint32_t indexed_ = 0;
  std::unordered_map<std::string, std::optional<uint32_t>> positions_;  // nullopt if ambiguous
};

}  // namespace sixfold::plan
