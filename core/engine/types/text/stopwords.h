// The default stopwords, which FULLTEXT indexes omit. INFORMATION_SCHEMA.INNODB_FT_DEFAULT_STOPWORD
// lists them.
#pragma once

#include <string_view>

namespace sixfold::types {

inline constexpr std::string_view kStopwords[] = {
    "a",    "about", "an",  "are",  "as",   "at",    "be",  "by",   "com",  "de",  "en",   "for",
    "from", "how",   "i",   "in",   "is",   "it",    "la",  "of",   "on",   "or",  "that", "the",
    "this", "to",    "was", "what", "when", "where", "who", "will", "with", "und", "www"};

}  // namespace sixfold::types
