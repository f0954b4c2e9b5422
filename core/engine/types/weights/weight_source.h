// The sources of Unicode collation weights: the built-in tables and ICU.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::types {

/// The weights on each level of UTS #10: base letters, accents and case. A weight of zero occurs
/// only in the _general_ci collations.
using LevelWeights = std::array<std::vector<uint16_t>, 3>;
/// The weights of character sequences that sort as one letter, such as Czech "ch".
using Contractions = std::map<std::u32string, LevelWeights, std::less<>>;
/// The maximum length of a contraction, in characters.
inline constexpr size_t kMaxContractionChars = 6;

/// Supplies the weights of one collation. Implementations are not thread-safe.
class WeightSource {
 public:
  virtual ~WeightSource() = default;
  /// Appends the weights of `character`, which may be any code point except a surrogate.
  virtual void AppendWeights(char32_t character, LevelWeights* out) const = 0;
  /// Returns all contractions of the collation.
  virtual Contractions ReadContractions() const = 0;
};

/// Returns a source of MySQL's weights, read from the embedded file tables/NAME.txt (see
/// weight_table.cc). These weights never change. The table must exist.
std::unique_ptr<WeightSource> OpenWeightTable(std::string_view name);

/// Identifies a sort order whose weights come from ICU (see icu_order.cc). The weights may differ
/// between ICU versions.
struct IcuOrder {
  /// The ICU locale of the tailoring, or "" for the root order. The prefix "4:" or "5:" adds the
  /// letters that UCA 4.0.0 or 5.2.0 distinguished and later versions do not. The prefix "0:"
  /// disables script reordering.
  std::string_view locale;
  /// Apply the contractions of the tailoring.
  bool contracts = false;
  bool folds_supplementary = false;  // Give all supplementary characters the same weight.

  auto operator<=>(const IcuOrder&) const = default;
};
/// Returns a source of the weights of `order`.
std::unique_ptr<WeightSource> OpenIcuOrder(const IcuOrder& order);
/// Returns a source that gives each character one weight: its upper-case form without accents,
/// according to ICU's version of Unicode.
std::unique_ptr<WeightSource> OpenIcuGeneralWeights();

}  // namespace sixfold::types
