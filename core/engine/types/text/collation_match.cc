// Implements LIKE and substring search, which compare one character at a time under a collation.
#include "core/base/work_monitor.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/collation_ops.h"
#include "core/engine/types/text/find_bytes.h"
#include "core/engine/types/text/like_pattern.h"
#include "core/engine/types/text/sort_key_prefix.h"

namespace sixfold::types {

std::string LikeLiteralPrefix(const Charset& charset, std::string_view pattern, uint32_t escape) {
  std::string prefix;
  PatternCursor cursor(charset, pattern, escape);
  while (cursor.Next() == PatternCursor::Token::kChar) {
    const uint32_t character = cursor.character();
    if (character >= kInvalidBase || !EncodeChar(charset, character, &prefix)) break;
  }
  return prefix;
}

// Every sort key format (weight_keys.h) starts with the primary weights and a terminator, so the
// prefix is the part of the key before that terminator.
void AppendSortKeyPrefix(const Collation& collation, std::string_view prefix, std::string* out) {
  prefix = PrefixBeforeContractions(collation,
                                    prefix.substr(0, WellFormedBytes(*collation.charset, prefix)));
  if (!collation.pad_space && IsUca(collation.ops)) {
    const size_t start = out->size();
    collation.AppendSortKey(prefix, out);
    size_t end = start;
    while ((*out)[end] != 0 || (*out)[end + 1] != 0) end += 2;
    return out->resize(end);
  }
  std::string empty_key;
  collation.AppendSortKey("", &empty_key);
  collation.AppendSortKey(prefix, out);
  out->resize(out->size() - empty_key.size());
}

bool Collation::Like(std::string_view text, std::string_view pattern, uint32_t escape) const {
  using Token = PatternCursor::Token;
  const char* at = text.data();
  const char* end = at + text.size();
  PatternCursor cursor(*charset, pattern, escape);
  // After a mismatch, matching resumes after the last '%', which then consumes one more character.
  PatternCursor retry_cursor = cursor;
  const char* retry_at = nullptr;
  for (;;) {
    const Token token = cursor.Next();
    if (token == Token::kMany) {
      retry_cursor = cursor;
      retry_at = at;
      continue;
    }
    if (token == Token::kEnd && at == end) return true;
    bool matches = false;
    if (token != Token::kEnd && at < end) {
      const uint32_t c = DecodeChar(*charset, &at, end);
      matches = token == Token::kOne || ops->same_char(*this, c, cursor.character());
    } else if (token != Token::kEnd) {
      return false;  // The text is exhausted, so letting '%' consume more cannot help.
    }
    if (matches) continue;
    if (retry_at == nullptr || retry_at == end) return false;
    CountWork(at - retry_at);
    DecodeChar(*charset, &retry_at, end);
    at = retry_at;
    cursor = retry_cursor;
  }
}

size_t Collation::Find(std::string_view text, std::string_view needle, size_t from,
                       size_t* length) const {
  *length = needle.size();
  if (from > text.size()) return std::string_view::npos;
  const bool byte_search = ComparesBytes() && charset->IsSelfSynchronizing();
  if (byte_search || needle.empty()) return FindBytes(text, needle, from);
  const char* end = text.data() + text.size();
  const char* needle_end = needle.data() + needle.size();
  for (const char* start = text.data() + from; start < end;) {
    const char* at = start;
    const char* wanted = needle.data();
    while (at < end && wanted < needle_end &&
           ops->same_char(*this, DecodeChar(*charset, &at, end),
                          DecodeChar(*charset, &wanted, needle_end))) {
      if (wanted == needle_end) {
        CountWork(at - start);
        *length = at - start;
        return start - text.data();
      }
    }
    CountWork(at - start);
    DecodeChar(*charset, &start, end);
  }
  return std::string_view::npos;
}

}  // namespace sixfold::types
