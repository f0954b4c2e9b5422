// Statement digests, as in MySQL's performance_schema.
//
// The digest text of a statement is its text with the literal values removed: identifiers are
// quoted with backticks, a value becomes '?', a list of values becomes '...', and a list of rows is
// reduced to one row. Statements that differ only in their values have the same digest text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sixfold::sql {

/// Returns the digest text of the statement `text`. Reads at most `max_tokens` tokens. If the
/// statement is longer and contains a list of rows, the result ends after the last complete list.
std::string DigestText(std::string_view text, uint64_t sql_mode, size_t max_tokens = SIZE_MAX);
/// Returns the digest text by which statements are summarized. Its length is limited.
std::string SummaryDigestText(std::string_view text, uint64_t sql_mode);
/// Returns the SHA-256 hash of `digest_text` in lowercase hexadecimal.
std::string DigestOf(std::string_view digest_text);

}  // namespace sixfold::sql
