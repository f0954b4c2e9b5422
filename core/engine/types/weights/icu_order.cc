// Derives weights from ICU's collation elements and its case and decomposition data. They are used
// by the Japanese and Chinese collations, and by the earlier versions of other collations
// (collation_versions.cc).
#include <unicode/uchar.h>
#include <unicode/ucol.h>
#include <unicode/ucoleitr.h>
#include <unicode/unorm2.h>
#include <unicode/uset.h>
#include <unicode/utf16.h>

#include <algorithm>
#include <iterator>

#include "core/base/check.h"
#include "core/engine/types/weights/weight_source.h"

namespace sixfold::types {
namespace {

// ICU's iterator splits a 64-bit collation element into two 32-bit values. The second has these
// bits set.
constexpr int32_t kContinuationBits = 0xC0;
constexpr uint16_t kWeightOfSupplementary = 0xFFFD;

/// Returns the _general_ci weight of a character: its upper-case form without accents.
uint16_t GeneralWeight(uint32_t code_point) {
  constexpr uint32_t kSharpS = 0xDF;
  // MySQL distinguishes this letter from the base letter of its decomposition.
  constexpr uint32_t kShortI = 0x419;
  if (code_point == kSharpS) return 'S';
  const uint32_t upper = u_toupper(code_point);
  if (upper == kShortI || upper > 0xFFFF) return upper > 0xFFFF ? code_point : upper;
  if (upper >= 0xAC00 && upper < 0xD7A4) return upper;  // Hangul syllables are not decomposed.
  UErrorCode status = U_ZERO_ERROR;
  const UNormalizer2* nfd = unorm2_getNFDInstance(&status);
  UChar decomposition[32];
  const int32_t length = unorm2_getDecomposition(nfd, upper, decomposition, 32, &status);
  if (U_FAILURE(status) || length <= 0) return upper;
  return u_toupper(decomposition[0]);
}

/// ICU tailoring rules for the letters that older UCA versions distinguished from their base
/// letters.
constexpr std::u16string_view kLettersOfVersion5 =
    u"&а<ӑ<<<Ӑ<ӓ<<<Ӓ&ә<ӛ<<<Ӛ&ԃ<ѓ<<<Ѓ&е<ӗ<<<Ӗ&ж<ӝ<<<Ӝ&ԑ<ӟ<<<Ӟ&ҋ<ӥ<<<Ӥ&і<ї<<<Ї&о<ӧ<<<Ӧ&ө<ӫ<<<Ӫ"
    u"&ћ<ќ<<<Ќ&у<ў<<<Ў<ӱ<<<Ӱ<ӳ<<<Ӳ&ч<ӵ<<<Ӵ&ы<ӹ<<<Ӹ&э<ӭ<<<Ӭ&ѵ<ѷ<<<Ѷ";
constexpr std::u16string_view kFirstOfVersion4 = u"&o<ø<<<Ø";
/// These rules are applied last, so that they override language rules that treat the letters as
/// equal.
constexpr std::u16string_view kLastOfVersion4 = u"&d<đ<<<Đ&ȡ<ð<<<Ð&ƕ<ħ<<<Ħ&l<ŀ<<<Ŀ<ł<<<Ł";

UCollator* OpenCollator(std::string_view locale) {
  UErrorCode status = U_ZERO_ERROR;
  const bool old = locale.starts_with("4:") || locale.starts_with("5:");
  const std::string name(locale.substr(old || locale.starts_with("0:") ? 2 : 0));
  UCollator* collator = ucol_open(name.c_str(), &status);
  if (old && U_SUCCESS(status)) {
    std::u16string rules(kLettersOfVersion5);
    if (locale[0] == '4') rules += kFirstOfVersion4;
    int32_t length = 0;
    const UChar* own = ucol_getRules(collator, &length);
    rules.append(own, static_cast<size_t>(length));
    if (locale[0] == '4') rules += kLastOfVersion4;
    ucol_close(collator);
    collator = ucol_openRules(rules.data(), static_cast<int32_t>(rules.size()), UCOL_OFF,
                              UCOL_TERTIARY, nullptr, &status);
  }
  CHECK(U_SUCCESS(status), "cannot open ICU collator {}: {}", locale, u_errorName(status));
  return collator;
}

class IcuGeneralWeights final : public WeightSource {
 public:
  void AppendWeights(char32_t character, LevelWeights* out) const override {
    (*out)[0].push_back(character > 0xFFFF ? kWeightOfSupplementary : GeneralWeight(character));
  }
  Contractions ReadContractions() const override { return {}; }
};

class IcuWeights final : public WeightSource {
 public:
  explicit IcuWeights(const IcuOrder& order)
      : order_(order), collator_(OpenCollator(order.locale)) {
    if (!order.locale.starts_with('0')) LoadScriptReordering();
    ucol_setStrength(collator_, UCOL_TERTIARY);
  }
  ~IcuWeights() override { ucol_close(collator_); }

  void AppendWeights(char32_t character, LevelWeights* out) const override {
    if (order_.folds_supplementary && character > 0xFFFF)
      return (*out)[0].push_back(kWeightOfSupplementary);
    AppendWeightsOfText({&character, 1}, out);
  }
  Contractions ReadContractions() const override;

 private:
  void AppendWeightsOfText(std::u32string_view text, LevelWeights* out) const;
  void LoadScriptReordering();
  uint16_t ApplyScriptReordering(uint16_t weight) const;

  const IcuOrder order_;
  UCollator* const collator_;
  /// The ranges of primary lead bytes to swap if the language sorts Cyrillic first: [latin,
  /// cyrillic) and [cyrillic, end). All fields are zero if scripts are not reordered.
  struct {
    uint8_t latin = 0, cyrillic = 0, end = 0;
  } swapped_;
};

void IcuWeights::AppendWeightsOfText(std::u32string_view text, LevelWeights* out) const {
  UChar units[2 * kMaxContractionChars] = {};
  int32_t length = 0;
  UBool failed = false;
  for (const char32_t c : text)
    U16_APPEND(units, length, static_cast<int32_t>(std::size(units)), static_cast<UChar32>(c),
               failed);
  UErrorCode status = U_ZERO_ERROR;
  UCollationElements* elements = ucol_openElements(collator_, units, length, &status);
  CHECK(U_SUCCESS(status) && !failed);
  for (int32_t order; (order = ucol_next(elements, &status)) != UCOL_NULLORDER;) {
    const uint16_t primary = static_cast<uint32_t>(order) >> 16;
    const uint16_t secondary = order >> 8 & 0xFF;
    const uint16_t tertiary = order & 0xFF;
    const bool continuation = (tertiary & kContinuationBits) == kContinuationBits;
    if (primary != 0) (*out)[0].push_back(continuation ? primary : ApplyScriptReordering(primary));
    if (secondary != 0) (*out)[1].push_back(secondary);
    if (tertiary != 0 && !continuation) (*out)[2].push_back(tertiary);
  }
  ucol_closeElements(elements);
}

/// Determines the script reordering of the locale. ICU applies it only to whole sort keys, not to
/// collation elements, so this class must apply it.
void IcuWeights::LoadScriptReordering() {
  UErrorCode status = U_ZERO_ERROR;
  int32_t codes[8];
  const int32_t count = ucol_getReorderCodes(collator_, codes, std::size(codes), &status);
  if (U_FAILURE(status) || std::find(codes, codes + count, USCRIPT_CYRILLIC) == codes + count)
    return;
  const auto lead_of = [this](char32_t letter) {
    LevelWeights weights;
    AppendWeightsOfText({&letter, 1}, &weights);
    return static_cast<uint8_t>(weights[0].front() >> 8);
  };
  // Each script has its own lead bytes, and Glagolitic directly follows Cyrillic.
  const uint8_t latin = lead_of(U'a'), cyrillic = lead_of(U'а'), end = lead_of(U'ⰰ');
  swapped_ = {latin, cyrillic, end};
}

uint16_t IcuWeights::ApplyScriptReordering(uint16_t weight) const {
  const uint8_t lead = weight >> 8;
  if (lead < swapped_.latin || lead >= swapped_.end) return weight;
  const int moved = lead < swapped_.cyrillic ? swapped_.end - swapped_.cyrillic
                                             : swapped_.latin - swapped_.cyrillic;
  return static_cast<uint16_t>((lead + moved) << 8 | (weight & 0xFF));
}

/// Returns only the contractions that the tailoring adds. ICU also reports those of the root
/// collation, which serve scripts whose written order differs from their reading order.
Contractions IcuWeights::ReadContractions() const {
  Contractions contractions;
  if (!order_.contracts) return contractions;
  const auto all_of = [](const UCollator* collator) {
    USet* const set = uset_openEmpty();
    UErrorCode status = U_ZERO_ERROR;
    ucol_getContractionsAndExpansions(collator, set, nullptr, /*addPrefixes=*/false, &status);
    CHECK(U_SUCCESS(status));
    return set;
  };
  UErrorCode status = U_ZERO_ERROR;
  UCollator* const root = ucol_open("", &status);
  CHECK(U_SUCCESS(status));
  USet* const own = all_of(collator_);
  USet* const roots = all_of(root);
  uset_removeAll(own, roots);
  for (int32_t i = 0; i < uset_getItemCount(own); ++i) {
    UChar32 first = 0, last = 0;
    UChar units[2 * kMaxContractionChars];
    const int32_t length = uset_getItem(own, i, &first, &last, units, std::size(units), &status);
    std::u32string text;
    for (int32_t at = 0; U_SUCCESS(status) && at < length;) {
      UChar32 c = 0;
      U16_NEXT(units, at, length, c);
      text.push_back(static_cast<char32_t>(c));
    }
    // Skip a string that overflows the buffer; no supported language has one that long.
    status = U_ZERO_ERROR;
    if (text.size() < 2 || text.size() > kMaxContractionChars) continue;
    AppendWeightsOfText(text, &contractions[text]);
  }
  uset_close(roots);
  uset_close(own);
  ucol_close(root);
  return contractions;
}

}  // namespace

std::unique_ptr<WeightSource> OpenIcuOrder(const IcuOrder& order) {
  return std::make_unique<IcuWeights>(order);
}

std::unique_ptr<WeightSource> OpenIcuGeneralWeights() {
  return std::make_unique<IcuGeneralWeights>();
}

}  // namespace sixfold::types
