#include "core/engine/exec/functions/fulltext/ranking.h"

#include <algorithm>
#include <cmath>
#include <iterator>

namespace sixfold::exec {
namespace {

/// Separates the words of two columns, so that a phrase cannot span columns.
constexpr uint32_t kColumnEnd = UINT32_MAX - 1;

/// The intermediate result of evaluating a list of terms against one document.
struct MatchState {
  bool found = false;
  // True after the first + term. Later ones can only reject the document.
  bool any_required = false;
  float rank = 0;               // The adjustment from >, < and ~, between -1 and 1.
  std::vector<uint32_t> words;  // The words that contribute to the rank.

  void Adjust(float by) { rank = std::clamp(rank + by, -1.0F, 1.0F); }
  void AddWords(std::span<const uint32_t> added) {
    for (const uint32_t word : added) {
      if (!std::ranges::contains(words, word)) words.push_back(word);
    }
  }
};

class Evaluation {
 public:
  explicit Evaluation(const SearchDocument& document) : document_(document) {}

  void EvaluateList(const std::vector<SearchTerm>& terms, MatchState* state) const {
    for (const SearchTerm& term : terms) {
      if (term.kind == SearchTerm::Kind::kList && !term.in_parentheses) {
        EvaluateList(term.terms, state);
      } else if (term.role != TermRole::kRequired && term.role != TermRole::kExcluded) {
        Apply(term, state);
      }
    }
    for (const TermRole role : {TermRole::kRequired, TermRole::kExcluded}) {
      for (const SearchTerm& term : terms) {
        if (term.role == role) Apply(term, state);
      }
    }
  }

 private:
  /// Evaluates one term against the document, ignoring the term's operator.
  MatchState Match(const SearchTerm& term) const {
    MatchState own;
    switch (term.kind) {
      case SearchTerm::Kind::kWord:
        own.found = document_.occurrences(term.words[0]) > 0;
        break;
      case SearchTerm::Kind::kPhrase:
        own.found = document_.HasPhrase(term);
        break;
      case SearchTerm::Kind::kList:
        EvaluateList(term.terms, &own);
        return own;
    }
    if (own.found) own.AddWords(term.words);
    return own;
  }

  void Apply(const SearchTerm& term, MatchState* state) const {
    const MatchState own = Match(term);
    if (term.role == TermRole::kRequired) {
      state->found = own.found && (state->found || !state->any_required);
      state->any_required = true;
      if (state->found) state->AddWords(own.words);
      return;
    }
    if (!own.found) return;
    if (term.role == TermRole::kExcluded) {
      *state = {.any_required = state->any_required};
      return;
    }
    if (term.role == TermRole::kDemoted && !state->found) return;
    if (!state->found) state->rank = own.rank;
    state->found = true;
    state->AddWords(own.words);
    if (term.role == TermRole::kRaised) state->Adjust(1);
    if (term.role == TermRole::kLowered || term.role == TermRole::kDemoted) state->Adjust(-1);
  }

  const SearchDocument& document_;
};

}  // namespace

SearchDocument::SearchDocument(const SearchQuery& query, std::span<const std::string_view> texts)
    : counts_(query.words().size()) {
  for (const std::string_view text : texts) {
    AddText(query, text);
    if (query.has_phrases()) sequence_.push_back(kColumnEnd);
  }
}

void SearchDocument::AddText(const SearchQuery& query, std::string_view text) {
  const WordRules& rules = query.rules();
  const types::Charset& charset = *rules.collation->charset;
  WordReader reader(rules, text);
  Word word;
  while (reader.Next(&word)) {
    const std::string key = rules.KeyOf(word.text);
    const uint32_t id = query.Find(key);
    if (query.has_phrases()) sequence_.push_back(id);
    if (!rules.Indexed(word)) continue;
    if (id != UINT32_MAX) CountWord(key, &counts_[id]);
    for (const uint32_t prefix : query.prefixes()) {
      const SearchWord& wanted = query.words()[prefix];
      if (word.chars < wanted.chars) continue;
      const size_t bytes = types::PrefixBytes(charset, word.text, wanted.chars);
      if (rules.KeyOf(word.text.substr(0, bytes)) == wanted.key) CountWord(key, &counts_[prefix]);
    }
  }
}

void SearchDocument::CountWord(const std::string& key, Count* count) {
  const auto at = std::lower_bound(count->keys.begin(), count->keys.end(), key);
  const bool first = at == count->keys.begin();
  if (at != count->keys.end() && *at == key) {
    if (first) ++count->occurrences;
    return;
  }
  count->keys.insert(at, key);
  if (first) count->occurrences = 1;
}

bool SearchDocument::HasPhrase(const SearchTerm& phrase) const {
  if (phrase.words.empty()) return false;
  if (phrase.distance_words > 0) return IsNear(phrase);
  return std::search(sequence_.begin(), sequence_.end(), phrase.words.begin(),
                     phrase.words.end()) != sequence_.end();
}

/// Returns true if all words of the phrase occur within a window of `distance_words` consecutive
/// words. The window may span columns.
bool SearchDocument::IsNear(const SearchTerm& phrase) const {
  std::vector<uint32_t> words;
  std::copy_if(sequence_.begin(), sequence_.end(), std::back_inserter(words),
               [](uint32_t word) { return word != kColumnEnd; });
  for (size_t begin = 0; begin < words.size(); ++begin) {
    const size_t end = std::min<size_t>(words.size(), begin + phrase.distance_words);
    const auto from = words.begin() + static_cast<ptrdiff_t>(begin);
    const auto to = words.begin() + static_cast<ptrdiff_t>(end);
    const bool all = std::all_of(phrase.words.begin(), phrase.words.end(),
                                 [&](uint32_t word) { return std::find(from, to, word) != to; });
    if (all) return true;
  }
  return false;
}

void SearchStatistics::Count(const SearchDocument& document) {
  ++documents_;
  for (uint32_t word = 0; word < documents_with_.size(); ++word) {
    documents_with_[word] += document.variants(word);
  }
}

std::vector<double> SearchStatistics::InverseFrequencies(const SearchQuery& query) const {
  std::vector<double> idf(documents_with_.size());
  for (size_t word = 0; word < idf.size(); ++word) {
    const uint64_t with = documents_with_[word] * query.words()[word].mentions;
    if (with == 0) continue;
    idf[word] = with == documents_
                    ? std::log10(1.0001)
                    : std::log10(static_cast<double>(documents_) / static_cast<double>(with));
  }
  return idf;
}

float RankOf(const SearchQuery& query, const SearchDocument& document,
             std::span<const double> idf) {
  MatchState state;
  Evaluation(document).EvaluateList(query.root().terms, &state);
  if (!state.found) return 0;
  float rank = state.rank;
  for (const uint32_t word : state.words) {
    rank += static_cast<float>(document.occurrences(word) * idf[word] * idf[word]);
  }
  return rank;
}

}  // namespace sixfold::exec
