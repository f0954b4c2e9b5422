// Parses the search string of MATCH ... AGAINST into a tree of terms. The words of a query are kept
// in a list, its vocabulary, and terms refer to them by their index in that list.
//
// A boolean-mode query is evaluated in the same order as in InnoDB. The terms before a
// parenthesized group form a list of their own, which is evaluated before the group. Each list is
// evaluated in three passes:
//
// 1. Terms without + or - add documents, in the order written. The operators > and < add them with
//    a higher or lower rank. The operator ~ only lowers the rank of documents already added.
// 2. Terms with + retain only the documents that contain the term.
// 3. Terms with - remove the documents that contain the term.
//
// For example, "a +b" finds the documents that contain b, whereas "+b (a)" finds those that contain
// b and also those that contain a.
//
// In natural-language mode every word adds documents, and operators are treated as whitespace.
// Double quotes delimit a phrase in both modes, except in natural-language mode with the ngram
// parser.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/engine/types/text/words.h"

namespace sixfold::exec {

using types::Word;
using types::WordReader;
using types::WordRules;

/// The boolean operator of a term. In the order of the enumerators: none, +, -, ~, > and <.
enum class TermRole : uint8_t { kPlain, kRequired, kExcluded, kDemoted, kRaised, kLowered };

/// A node of the query tree: a word, a phrase or a list of terms.
struct SearchTerm {
  enum class Kind : uint8_t { kWord, kPhrase, kList };

  Kind kind = Kind::kWord;
  TermRole role = TermRole::kPlain;
  std::vector<uint32_t> words;  // Vocabulary indexes. The words of a phrase are in order.
  /// The n of a proximity search ("..." @n), whose words may occur in any order within n words.
  /// Zero for an exact phrase.
  uint32_t distance_words = 0;
  std::vector<SearchTerm> terms;  // The elements of a list.
  /// True for a list that is evaluated separately and then combined with its parent.
  bool in_parentheses = false;
};

/// An entry in the vocabulary of a query.
struct SearchWord {
  /// The word's collation weights, by which it is compared (see WordRules::KeyOf()).
  std::string key;
  /// The word's length in characters.
  uint32_t chars = 0;
  bool is_prefix = false;  // True for a prefix search (word*).
  /// The number of times the query mentions the word.
  uint32_t mentions = 0;
};

/// A parsed full-text query and its vocabulary.
class SearchQuery {
 public:
  /// Parses a query in natural-language mode.
  static SearchQuery Natural(std::string_view text, const WordRules& rules);
  /// Parses a query in boolean mode. Throws ER_PARSE_ERROR (1064) for the syntax errors that InnoDB
  /// rejects.
  static SearchQuery Boolean(std::string_view text, const WordRules& rules);

  const WordRules& rules() const { return rules_; }
  const SearchTerm& root() const { return root_; }
  const std::vector<SearchWord>& words() const { return words_; }
  bool has_phrases() const { return has_phrases_; }
  /// Returns the vocabulary indexes of the prefix terms (word*).
  const std::vector<uint32_t>& prefixes() const { return prefixes_; }
  /// Returns the vocabulary index of the word with this key, or UINT32_MAX if there is none. Prefix
  /// terms are not considered.
  uint32_t Find(const std::string& key) const;
  /// Adds a word without an operator, unless the query already mentions it. This is used for query
  /// expansion.
  void AddWord(const std::string& key, uint32_t chars);
  /// Returns the sorted vocabulary indexes of a set of words such that every matching document
  /// contains at least one of them. `documents_with` gives the number of documents that contain
  /// each word.
  std::vector<uint32_t> CandidateWords(std::span<const uint64_t> documents_with) const;

 private:
  friend class BooleanParser;

  explicit SearchQuery(const WordRules& rules) : rules_(rules) {
    root_.kind = SearchTerm::Kind::kList;
  }
  /// Returns the vocabulary index of a word, adding the word if it is new or a prefix term.
  uint32_t Intern(std::string key, uint32_t chars, bool is_prefix);
  void AddWords(std::string_view text, bool last_is_prefix, TermRole role,
                std::vector<SearchTerm>* out);
  SearchTerm Phrase(std::string_view text);
  SearchTerm NgramTerm(std::string_view text, bool is_prefix);

  WordRules rules_;
  SearchTerm root_;
  std::vector<SearchWord> words_;
  std::unordered_map<std::string, uint32_t> by_key_;  // Excludes prefix terms.
  std::vector<uint32_t> prefixes_;
  bool has_phrases_ = false;
};

}  // namespace sixfold::exec
