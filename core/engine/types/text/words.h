// The tokenizer for full-text search. Like InnoDB's built-in parser, it treats each run of letters,
// marks, digits and underscores as a word. Like the ngram parser, it can instead return every
// substring of n characters within those runs. This file also decides which words are indexed, and
// computes the keys by which words are compared in a collation.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/engine/types/text/collation.h"

namespace sixfold::types {

/// A token that points into the text being read.
struct Word {
  std::string_view text;
  /// The length in characters.
  uint32_t chars = 0;
};

/// The tokenizer settings of a full-text index. The first three correspond to
/// innodb_ft_min_token_size, innodb_ft_max_token_size and innodb_ft_enable_stopword.
struct WordLimits {
  uint32_t chars_min = 3;
  uint32_t chars_max = 84;
  bool stopwords = true;
  /// Use n-grams of `chars_min` characters. `chars_max` must equal `chars_min`.
  bool ngrams = false;
  /// The sorted keys (see WordRules::KeyOf()) of the user-defined stopwords, or null to use
  /// InnoDB's default list.
  std::shared_ptr<const std::vector<std::string>> custom_stopwords = nullptr;
};

/// Decides which words a full-text index contains and how it compares them.
struct WordRules {
  WordLimits limits;
  const Collation* collation = nullptr;

  /// Returns true if `word` is within the length limits and is not excluded as a stopword. A word
  /// that is not indexed matches nothing, but still occupies a position in a phrase.
  bool Indexed(const Word& word) const;
  /// Returns the index key of a word. The word is first converted to lower case, unless the
  /// collation compares bytes.
  std::string KeyOf(std::string_view text) const;
  /// Returns true if the key of a word always starts with the key of each of its prefixes.
  bool KeysPreservePrefixes() const;
};

/// Splits a text into words or n-grams, including those that are not indexed.
class WordReader {
 public:
  WordReader(const WordRules& rules, std::string_view text)
      : charset_(*rules.collation->charset),
        gram_chars_(rules.limits.ngrams ? rules.limits.chars_min : 0),
        at_(text.data()),
        end_(text.data() + text.size()) {}
  /// Reads the next word into `*word`. Returns false at the end of the text.
  bool Next(Word* word) { return gram_chars_ == 0 ? NextRun(word) : NextGram(word); }

 private:
  /// Reads the next whole word.
  bool NextRun(Word* word);
  /// Reads the next n-gram.
  bool NextGram(Word* word);

  const Charset& charset_;
  const uint32_t gram_chars_;  // The n-gram length, or 0 to return whole words.
  const char* at_;
  const char* end_;
  Word rest_;  // The remainder of the word that is being split into n-grams.
};

}  // namespace sixfold::types
