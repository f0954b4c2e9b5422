#include "core/engine/types/text/words.h"

#include <unicode/uchar.h>

#include <algorithm>

#include "core/engine/types/text/collation_ops.h"
#include "core/engine/types/text/letter_case.h"
#include "core/engine/types/text/stopwords.h"

namespace sixfold::types {
namespace {

constexpr uint32_t kWordCharacters = U_GC_L_MASK | U_GC_M_MASK | U_GC_N_MASK;

bool IsWordCharacter(uint32_t c) {
  if (c < 128) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  }
  return c < kInvalidBase && (U_GET_GC_MASK(static_cast<UChar32>(c)) & kWordCharacters) != 0;
}

/// Returns true if `text` equals the lower-case string `ascii`, ignoring the case of ASCII letters.
bool EqualsAsciiWord(const Charset& charset, std::string_view text, std::string_view ascii) {
  const char* at = text.data();
  const char* end = at + text.size();
  for (const char expected : ascii) {
    if (at == end) return false;
    const uint32_t c = DecodeChar(charset, &at, end);
    const uint32_t lower = c >= 'A' && c <= 'Z' ? c + 32 : c;
    if (lower != static_cast<uint32_t>(expected)) return false;
  }
  return at == end;
}

bool IsStopword(const WordRules& rules, const Word& word) {
  if (rules.limits.custom_stopwords != nullptr)
    return std::ranges::binary_search(*rules.limits.custom_stopwords, rules.KeyOf(word.text));
  const Charset& charset = *rules.collation->charset;
  constexpr uint32_t kMaxStopwordChars = 5;
  return word.chars <= kMaxStopwordChars &&
         std::ranges::any_of(kStopwords, [&](std::string_view stopword) {
           return stopword.size() == word.chars && EqualsAsciiWord(charset, word.text, stopword);
         });
}

/// Returns true if any substring of `word` is a stopword.
bool HasStopword(const WordRules& rules, Word word) {
  const Charset& charset = *rules.collation->charset;
  for (; word.chars > 0; --word.chars) {
    for (uint32_t chars = 1; chars <= word.chars; ++chars) {
      if (IsStopword(rules, {word.text.substr(0, PrefixBytes(charset, word.text, chars)), chars}))
        return true;
    }
    word.text.remove_prefix(PrefixBytes(charset, word.text, 1));
  }
  return false;
}

}  // namespace

bool WordReader::NextRun(Word* word) {
  const char* begin = nullptr;
  uint32_t chars = 0;
  while (at_ < end_) {
    const char* here = at_;
    if (IsWordCharacter(DecodeChar(charset_, &at_, end_))) {
      if (begin == nullptr) begin = here;
      ++chars;
    } else if (begin != nullptr) {
      *word = {{begin, static_cast<size_t>(here - begin)}, chars};
      return true;
    }
  }
  if (begin == nullptr) return false;
  *word = {{begin, static_cast<size_t>(end_ - begin)}, chars};
  return true;
}

bool WordReader::NextGram(Word* word) {
  while (rest_.chars < gram_chars_) {
    if (!NextRun(&rest_)) return false;
  }
  *word = {rest_.text.substr(0, PrefixBytes(charset_, rest_.text, gram_chars_)), gram_chars_};
  rest_.text.remove_prefix(PrefixBytes(charset_, rest_.text, 1));
  --rest_.chars;
  return true;
}

bool WordRules::Indexed(const Word& word) const {
  if (word.chars < limits.chars_min || word.chars > limits.chars_max) return false;
  if (!limits.stopwords) return true;
  return !(limits.ngrams ? HasStopword(*this, word) : IsStopword(*this, word));
}

std::string WordRules::KeyOf(std::string_view text) const {
  std::string lower, key;
  if (!collation->ComparesBytes()) {
    MapCase(*collation, text, CaseMapping::kLower, &lower);
    text = lower;
  }
  collation->AppendWeights(text, &key);
  return key;
}

bool WordRules::KeysPreservePrefixes() const {
  return collation->levels <= 1 && !HasContractions(*collation);
}

}  // namespace sixfold::types
