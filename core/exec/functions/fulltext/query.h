// What stands in AGAINST (…), as a tree over the query's own vocabulary.
//
// Boolean mode, in the order that InnoDB evaluates it:
//
//   list    the terms before a parenthesis are a list of their own, done before it
//   pass 1  terms without an operator add documents, in the order written; > and < do so with a
//           higher or lower rank, ~ lowers the rank of documents that are already there
//   pass 2  + keeps the documents that have the term
//   pass 3  - removes those that have it
//
// So "a +b" finds what has b, "+b (a)" what has b, and what has a. Natural-language mode: every
// word adds documents, operators are blanks; "…" is a phrase in both, but for the natural
// language of ngrams.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/types/text/words.h"

namespace sixfold::exec {

using types::Word;
using types::WordReader;
using types::WordRules;

enum class TermRole : uint8_t { kPlain, kRequired, kExcluded, kDemoted, kRaised, kLowered };

struct SearchTerm {
  enum class Kind : uint8_t { kWord, kPhrase, kList };

  Kind kind = Kind::kWord;
  TermRole role = TermRole::kPlain;
  std::vector<uint32_t> words;    // in the vocabulary; of a phrase in their order
  uint32_t distance_words = 0;    // "…" @n: in any order within n words; 0: next to each other
  std::vector<SearchTerm> terms;  // of a list
  bool in_parentheses = false;    // a list that is evaluated by itself, then joined
};

struct SearchWord {
  std::string key;
  uint32_t chars = 0;
  bool is_prefix = false;  // word*
  uint32_t mentions = 0;
};

class SearchQuery {
 public:
  static SearchQuery Natural(std::string_view text, const WordRules& rules);
  /// Throws 1064 as InnoDB's parser does.
  static SearchQuery Boolean(std::string_view text, const WordRules& rules);

  const WordRules& rules() const { return rules_; }
  const SearchTerm& root() const { return root_; }
  const std::vector<SearchWord>& words() const { return words_; }
  bool has_phrases() const { return has_phrases_; }
  const std::vector<uint32_t>& prefixes() const { return prefixes_; }
  /// UINT32_MAX: not a word of the query.
  uint32_t Find(const std::string& key) const;
  /// One more plain word, unless it is there already (query expansion).
  void AddWord(const std::string& key, uint32_t chars);
  /// Words of which a document has one if the query finds it. `documents_with`: how many have each.
  std::vector<uint32_t> DecidingWords(std::span<const uint64_t> documents_with) const;

 private:
  friend class BooleanParser;

  explicit SearchQuery(const WordRules& rules) : rules_(rules) {
    root_.kind = SearchTerm::Kind::kList;
  }
  uint32_t Intern(std::string key, uint32_t chars, bool is_prefix);
  void AddWords(std::string_view text, bool last_is_prefix, TermRole role,
                std::vector<SearchTerm>* out);
  SearchTerm Phrase(std::string_view text);
  SearchTerm Grams(std::string_view text, bool is_prefix);

  WordRules rules_;
  SearchTerm root_;
  std::vector<SearchWord> words_;
  std::unordered_map<std::string, uint32_t> by_key_;  // prefixes are not in it
  std::vector<uint32_t> prefixes_;
  bool has_phrases_ = false;
};

}  // namespace sixfold::exec
