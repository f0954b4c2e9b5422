#include "core/base/input/spelling.h"

#include <fmt/format.h>

#include <algorithm>

namespace sixfold {
namespace {

/// Counts the insertions, deletions, replacements and swaps of neighbors that turn `a` into `b`.
size_t EditDistance(std::string_view a, std::string_view b) {
  std::vector edits(a.size() + 1, std::vector<size_t>(b.size() + 1));  // By lengths of prefixes.
  for (size_t i = 0; i <= a.size(); ++i) {
    for (size_t j = 0; j <= b.size(); ++j) {
      edits[i][j] = i == 0 || j == 0 ? i + j
                                     : std::min({edits[i - 1][j] + 1, edits[i][j - 1] + 1,
                                                 edits[i - 1][j - 1] + (a[i - 1] != b[j - 1])});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        edits[i][j] = std::min(edits[i][j], edits[i - 2][j - 2] + 1);
    }
  }
  return edits.back().back();
}

}  // namespace

std::string ClosestName(std::string_view typed, const std::vector<std::string>& names) {
  std::string closest;
  size_t fewest = SIZE_MAX;
  for (const std::string& name : names) {
    const size_t allowed = name.size() / 3;
    if (typed.size() > name.size() + allowed) continue;  // This bounds the work for long input.
    const size_t edits = EditDistance(typed, name);
    if (edits > allowed || edits >= fewest) continue;
    closest = name;
    fewest = edits;
  }
  return closest;
}

std::string DidYouMean(std::string_view name) {
  return name.empty() ? "" : fmt::format(". Did you mean {}?", name);
}

}  // namespace sixfold
