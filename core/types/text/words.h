// Words of a text, as InnoDB's built-in full-text parser finds them: runs of letters, marks, digits
// and underscores; or as its ngram parser does: all stretches of so many characters in those runs.
// Which of them an index would hold (not too short, no stopword), and the key by
// which two words are the same word in a collation.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/types/text/collation.h"

namespace sixfold::types {

struct Word {
  std::string_view text;
  uint32_t chars = 0;
};

/// innodb_ft_min_token_size, innodb_ft_max_token_size, innodb_ft_enable_stopword.
struct WordLimits {
  uint32_t chars_min = 3;
  uint32_t chars_max = 84;
  bool stopwords = true;
  bool ngrams = false;  // of chars_min characters, which is chars_max
  /// The keys (WordRules::KeyOf) of the stopwords, in order; null: InnoDB's default ones.
  std::shared_ptr<const std::vector<std::string>> own_stopwords = nullptr;
};

struct WordRules {
  WordLimits limits;
  const Collation* collation = nullptr;

  /// Words that are not indexed match nothing, but count as neighbours in phrases.
  bool Indexed(const Word& word) const;
  /// Letters are small ones in the index, unless the collation compares bytes.
  std::string KeyOf(std::string_view text) const;
  /// The key of a word begins with those of its beginnings.
  bool KeysShareBeginnings() const;
};

class WordReader {
 public:
  WordReader(const WordRules& rules, std::string_view text)
      : charset_(*rules.collation->charset),
        gram_chars_(rules.limits.ngrams ? rules.limits.chars_min : 0),
        at_(text.data()),
        end_(text.data() + text.size()) {}
  /// The next word; false at the end of the text.
  bool Next(Word* word) { return gram_chars_ == 0 ? NextRun(word) : NextGram(word); }

 private:
  bool NextRun(Word* word);
  bool NextGram(Word* word);

  const Charset& charset_;
  const uint32_t gram_chars_;  // 0: words are whole runs
  const char* at_;
  const char* end_;
  Word rest_;  // of the run that grams are taken from
};

}  // namespace sixfold::types
