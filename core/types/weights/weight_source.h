// Where the weights of a Unicode collation come from.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace sixfold::types {

/// By level: letters, accents, case (UTS #10). Only general_ci has a weight of zero.
using LevelWeights = std::array<std::vector<uint16_t>, 3>;
/// Letters of several characters, as Czech "ch".
using Contractions = std::map<std::u32string, LevelWeights, std::less<>>;
inline constexpr size_t kLongestContraction = 6;  // characters

/// For one thread at a time.
class WeightSource {
 public:
  virtual ~WeightSource() = default;
  /// Of any code point but a surrogate.
  virtual void AppendWeights(char32_t character, LevelWeights* out) const = 0;
  virtual Contractions ReadContractions() const = 0;
};

/// MySQL's weights, out of tables/NAME.txt (weight_table.cc). They never change.
std::unique_ptr<WeightSource> OpenWeightTable(std::string_view name);

/// ICU's weights, which another version of ICU may have otherwise (icu_order.cc).
struct IcuOrder {
  /// ICU's name of the tailoring, "" for the root order; behind "4:" or "5:" with the letters of
  /// their own that UCA 4.0.0 and 5.2.0 had beyond today's, behind "0:" with scripts in the root's
  /// order.
  std::string_view locale;
  bool contracts = false;
  bool folds_supplementary = false;  // all characters beyond the basic plane weigh the same

  auto operator<=>(const IcuOrder&) const = default;
};
std::unique_ptr<WeightSource> OpenIcuOrder(const IcuOrder& order);
/// One weight a character: its capital without accents, by ICU's version of Unicode.
std::unique_ptr<WeightSource> OpenIcuCapitals();

}  // namespace sixfold::types
