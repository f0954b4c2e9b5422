// Computes the relevance of a document to a full-text query in the same way as InnoDB:
//
//   rank = sum of TF * IDF * IDF over the query words in the document   (single precision)
//   IDF  = log10(documents / documents that contain the word)
//
// TF is the term frequency and IDF is the inverse document frequency. The operator > adds 1 to the
// rank, and < and ~ subtract 1. A word that occurs in every document has an IDF of log10(1.0001).
// The documents that contain a word are counted once for each time the query mentions the word. A
// prefix term (word*) counts as one word, whose documents are those of all the words that it
// matches.
//
// See "How Relevancy Ranking Works" under "Boolean Full-Text Searches" in the MySQL manual.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "core/engine/exec/functions/fulltext/query.h"

namespace sixfold::exec {

/// The occurrences of a query's words in the text of one row. Words are identified by their
/// position in SearchQuery::words(), the query's vocabulary.
class SearchDocument {
 public:
  /// Tokenizes `texts`, which holds one string per column in the character set of the query's
  /// collation.
  SearchDocument(const SearchQuery& query, std::span<const std::string_view> texts);

  /// Returns the term frequency of `word`. For a prefix term, only the matching word with the
  /// smallest key is counted.
  uint32_t occurrences(uint32_t word) const { return counts_[word].occurrences; }
  /// Returns the number of distinct words in the document that match `word`. It exceeds one only
  /// for a prefix term.
  uint32_t variants(uint32_t word) const {
    return static_cast<uint32_t>(counts_[word].keys.size());
  }
  /// Returns true if the document satisfies the phrase or proximity search `phrase`.
  bool HasPhrase(const SearchTerm& phrase) const;

 private:
  struct Count {
    uint32_t occurrences = 0;       // The occurrences of the first element of `keys`.
    std::vector<std::string> keys;  // The sorted keys of the matching words.
  };

  void AddText(const SearchQuery& query, std::string_view text);
  static void CountWord(const std::string& key, Count* count);
  /// Returns true if the document satisfies the proximity search `phrase`.
  bool IsNear(const SearchTerm& phrase) const;

  std::vector<Count> counts_;  // Indexed by query word.
  /// The document as a sequence of vocabulary indexes, with UINT32_MAX for other words. It is
  /// filled only if the query has phrases.
  std::vector<uint32_t> sequence_;
};

/// The document frequency of each word of a query.
class SearchStatistics {
 public:
  explicit SearchStatistics(const SearchQuery& query) : documents_with_(query.words().size()) {}
  SearchStatistics(uint64_t documents, std::vector<uint64_t> documents_with)
      : documents_(documents), documents_with_(std::move(documents_with)) {}
  /// Adds `document` to the statistics.
  void Count(const SearchDocument& document);
  std::span<const uint64_t> documents_with() const { return documents_with_; }
  /// Returns the IDF of each word of the query, or 0 for a word that no document contains.
  std::vector<double> InverseFrequencies(const SearchQuery& query) const;

 private:
  uint64_t documents_ = 0;
  std::vector<uint64_t> documents_with_;
};

/// Returns the rank of `document`, or 0 if it does not match. `idf` holds the inverse document
/// frequency of each word of the query.
float RankOf(const SearchQuery& query, const SearchDocument& document, std::span<const double> idf);

}  // namespace sixfold::exec
