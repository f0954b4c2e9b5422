#include "core/engine/exec/functions/fulltext/query.h"

#include <algorithm>
#include <charconv>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

constexpr std::string_view kWhitespace = " \t\r\n";
constexpr std::string_view kSpecial = " \t\r\n+-<>~()*\"@";

[[noreturn]] void RaiseSyntax(std::string_view unexpected) {
  const ErrorInfo& info = LookUpError(ErrorCode::kParseError);
  throw SqlError(info.code, info.sqlstate, fmt::format("syntax error, unexpected {}", unexpected));
}

TermRole RoleOf(char c) {
  switch (c) {
    case '+':
      return TermRole::kRequired;
    case '-':
      return TermRole::kExcluded;
    case '~':
      return TermRole::kDemoted;
    case '>':
      return TermRole::kRaised;
    case '<':
      return TermRole::kLowered;
    default:
      return TermRole::kPlain;
  }
}

}  // namespace

uint32_t SearchQuery::Find(const std::string& key) const {
  const auto found = by_key_.find(key);
  return found == by_key_.end() ? UINT32_MAX : found->second;
}

uint32_t SearchQuery::Intern(std::string key, uint32_t chars, bool is_prefix) {
  if (!is_prefix) {
    const uint32_t known = Find(key);
    if (known != UINT32_MAX) return known;
  }
  const auto id = static_cast<uint32_t>(words_.size());
  if (is_prefix) {
    prefixes_.push_back(id);
  } else {
    by_key_.emplace(key, id);
  }
  words_.push_back({std::move(key), chars, is_prefix, 0});
  return id;
}

void SearchQuery::AddWord(const std::string& key, uint32_t chars) {
  const uint32_t id = Intern(key, chars, /*is_prefix=*/false);
  if (words_[id].mentions > 0) return;
  words_[id].mentions = 1;
  SearchTerm term;
  term.words.push_back(id);
  root_.terms.push_back(std::move(term));
}

namespace {

void AddCandidateWords(const std::vector<SearchTerm>& terms,
                       std::span<const uint64_t> documents_with, std::vector<uint32_t>* out) {
  const SearchTerm* rarest = nullptr;
  bool has_no_lists = true;  // Without nested lists, every + term must be present in a match.
  for (const SearchTerm& term : terms) {
    has_no_lists &= term.kind != SearchTerm::Kind::kList;
    if (term.role != TermRole::kRequired || term.words.empty()) continue;
    if (rarest == nullptr || documents_with[term.words[0]] < documents_with[rarest->words[0]])
      rarest = &term;
  }
  if (has_no_lists && rarest != nullptr) return out->push_back(rarest->words[0]);
  for (const SearchTerm& term : terms) {
    if (term.role == TermRole::kExcluded || term.role == TermRole::kDemoted) continue;
    if (term.kind == SearchTerm::Kind::kList) {
      AddCandidateWords(term.terms, documents_with, out);
    } else if (!term.words.empty()) {
      out->push_back(term.words[0]);  // For a phrase, use the first word, which is always indexed.
    }
  }
}

}  // namespace

std::vector<uint32_t> SearchQuery::CandidateWords(std::span<const uint64_t> documents_with) const {
  std::vector<uint32_t> words;
  AddCandidateWords(root_.terms, documents_with, &words);
  std::sort(words.begin(), words.end());
  words.erase(std::unique(words.begin(), words.end()), words.end());
  return words;
}

/// Appends one term with the given role to `out` for each word of `text`.
void SearchQuery::AddWords(std::string_view text, bool last_is_prefix, TermRole role,
                           std::vector<SearchTerm>* out) {
  WordReader reader(rules_, text);
  Word word;
  while (reader.Next(&word)) {
    const bool is_last = word.text.data() + word.text.size() == text.data() + text.size();
    SearchTerm term;
    term.role = role;
    term.words.push_back(Intern(rules_.KeyOf(word.text), word.chars, last_is_prefix && is_last));
    ++words_[term.words[0]].mentions;
    out->push_back(std::move(term));
  }
}

/// Returns a phrase term for `text`. Leading words that are not indexed, such as stopwords, are
/// dropped. Later ones must be present in a matching document.
SearchTerm SearchQuery::Phrase(std::string_view text) {
  SearchTerm phrase;
  phrase.kind = SearchTerm::Kind::kPhrase;
  WordReader reader(rules_, text);
  Word word;
  while (reader.Next(&word)) {
    const bool indexed = rules_.Indexed(word);
    if (phrase.words.empty() && !indexed) continue;
    phrase.words.push_back(Intern(rules_.KeyOf(word.text), word.chars, /*is_prefix=*/false));
    if (indexed) ++words_[phrase.words.back()].mentions;
  }
  has_phrases_ = true;
  return phrase;
}

/// Returns the term for a word under the ngram parser, which is the phrase of its ngrams. A prefix
/// search applies only if the word is shorter than one ngram.
SearchTerm SearchQuery::NgramTerm(std::string_view text, bool is_prefix) {
  const auto chars = static_cast<uint32_t>(types::CharLength(*rules_.collation->charset, text));
  if (!is_prefix || chars >= rules_.limits.chars_min) return Phrase(text);
  SearchTerm term;
  term.words.push_back(Intern(rules_.KeyOf(text), chars, is_prefix));
  ++words_[term.words[0]].mentions;
  return term;
}

SearchQuery SearchQuery::Natural(std::string_view text, const WordRules& rules) {
  SearchQuery query(rules);
  if (rules.limits.ngrams) {
    query.AddWords(text, false, TermRole::kPlain, &query.root_.terms);
    return query;
  }
  while (!text.empty()) {
    const size_t open = text.find('"');
    const size_t close = open == text.npos ? text.npos : text.find('"', open + 1);
    query.AddWords(text.substr(0, open), false, TermRole::kPlain, &query.root_.terms);
    if (close == text.npos) {
      if (open != text.npos) {
        query.AddWords(text.substr(open + 1), false, TermRole::kPlain, &query.root_.terms);
      }
      break;
    }
    query.root_.terms.push_back(query.Phrase(text.substr(open + 1, close - open - 1)));
    text.remove_prefix(close + 1);
  }
  return query;
}

/// Parses a boolean-mode query with this grammar:
///
///   list: { [operator] (text ['*'] | '"' text '"' ['@' number] | '(' list ')') }
class BooleanParser {
 public:
  BooleanParser(std::string_view text, SearchQuery* query) : rest_(text), query_(*query) {}

  void Parse() {
    ParseList(&query_.root_.terms);
    if (!rest_.empty()) RaiseSyntax("')'");
  }

 private:
  void SkipWhitespace() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(kWhitespace), rest_.size()));
  }
  bool Take(char c) {
    if (rest_.empty() || rest_[0] != c) return false;
    rest_.remove_prefix(1);
    return true;
  }

  void ParseList(std::vector<SearchTerm>* terms) {
    RequireStack();
    for (SkipWhitespace(); !rest_.empty() && rest_[0] != ')'; SkipWhitespace()) {
      const TermRole role = RoleOf(rest_[0]);
      if (role != TermRole::kPlain) {
        rest_.remove_prefix(1);
        SkipWhitespace();
        if (rest_.empty()) RaiseSyntax("$end");
        if (RoleOf(rest_[0]) != TermRole::kPlain || rest_[0] == ')') {
          RaiseSyntax(fmt::format("'{}'", rest_[0]));
        }
      }
      ParseTerm(role, terms);
    }
  }

  void ParseTerm(TermRole role, std::vector<SearchTerm>* terms) {
    if (Take('(')) return ParseGroup(role, terms);
    if (Take('"')) return ParsePhrase(role, terms);
    if (Take('*')) return;
    if (rest_[0] == '@') RaiseSyntax("'@', expecting $end");
    const std::string_view text = rest_.substr(0, rest_.find_first_of(kSpecial));
    rest_.remove_prefix(text.size());
    const bool is_prefix = Take('*');
    if (!query_.rules_.limits.ngrams) return query_.AddWords(text, is_prefix, role, terms);
    terms->push_back(query_.NgramTerm(text, is_prefix));
    terms->back().role = role;
  }

  void ParseGroup(TermRole role, std::vector<SearchTerm>* terms) {
    SearchTerm group;
    group.kind = SearchTerm::Kind::kList;
    group.role = role;
    group.in_parentheses = true;
    ParseList(&group.terms);
    if (!Take(')')) RaiseSyntax("$end");
    // The preceding terms become a list of their own, which is evaluated before the group.
    SearchTerm before;
    before.kind = SearchTerm::Kind::kList;
    before.terms = std::move(*terms);
    terms->clear();
    if (!before.terms.empty()) terms->push_back(std::move(before));
    terms->push_back(std::move(group));
  }

  void ParsePhrase(TermRole role, std::vector<SearchTerm>* terms) {
    const size_t close = rest_.find('"');
    if (close == rest_.npos) return;  // An unmatched quotation mark is ignored.
    SearchTerm phrase = query_.Phrase(rest_.substr(0, close));
    phrase.role = role;
    rest_.remove_prefix(close + 1);
    SkipWhitespace();
    if (Take('@')) {
      const char* end = rest_.data() + rest_.size();
      const auto [after, error] = std::from_chars(rest_.data(), end, phrase.distance_words);
      if (error != std::errc()) RaiseSyntax(rest_.empty() ? "$end" : fmt::format("'{}'", rest_[0]));
      rest_.remove_prefix(static_cast<size_t>(after - rest_.data()));
    }
    terms->push_back(std::move(phrase));
  }

  std::string_view rest_;
  SearchQuery& query_;
};

SearchQuery SearchQuery::Boolean(std::string_view text, const WordRules& rules) {
  SearchQuery query(rules);
  BooleanParser(text, &query).Parse();
  return query;
}

}  // namespace sixfold::exec
