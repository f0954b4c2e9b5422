#include "core/engine/types/text/like_pattern.h"

#include <algorithm>
#include <bit>

#include "core/base/bytes.h"
#include "core/base/work_monitor.h"

namespace sixfold::types {
namespace {

/// Limits the time that preparing a pattern takes, and the work for each position of a text.
constexpr size_t kMaxCompiledPatternBytes = 256;
constexpr uint64_t kOneInEachByte = 0x0101010101010101;

/// Returns a word in which the top bit is set in exactly those bytes that are zero in `word`.
uint64_t ZeroBytesOf(uint64_t word) {
  constexpr uint64_t kLowBits = 0x7F * kOneInEachByte;
  return ~(((word & kLowBits) + kLowBits) | word | kLowBits);
}

}  // namespace

LikePattern::LikePattern(const Collation& collation, std::string_view pattern, uint32_t escape)
    : collation_(collation), pattern_(pattern), escape_(escape) {
  if (!Compile()) parts_.clear();
}

bool LikePattern::Compile() {
  using Token = PatternCursor::Token;
  if (!collation_.charset->IsAsciiBased() || pattern_.size() > kMaxCompiledPatternBytes)
    return false;
  parts_.emplace_back();
  PatternCursor cursor(*collation_.charset, pattern_, escape_);
  for (Token token = cursor.Next(); token != Token::kEnd; token = cursor.Next()) {
    if (token == Token::kOne) {
      parts_.back().push_back({.ignored = 0xFF, .value = 0xFF});
    } else if (token == Token::kChar) {
      if (!AppendTest(cursor.character())) return false;
    } else if (parts_.size() == 1 || !parts_.back().empty()) {
      parts_.emplace_back();
    }
  }
  return true;
}

bool LikePattern::AppendTest(uint32_t character) {
  std::string equal;
  for (int code = 0; code < 0x80; ++code) {
    const char byte = static_cast<char>(code), *at = &byte;
    if (collation_.SameChar(DecodeChar(*collation_.charset, &at, at + 1), character)) equal += byte;
  }
  if (equal.empty()) equal = "\x80";  // No ASCII text passes this test.
  const auto ignored = static_cast<uint8_t>(equal.front() ^ equal.back());
  if (equal.size() > 2 || std::popcount(ignored) > 1) return false;
  parts_.back().push_back({ignored, static_cast<uint8_t>(equal.back())});
  return true;
}

bool LikePattern::IsAt(const Part& part, const char* text) {
  return std::ranges::all_of(part, [&text](ByteTest test) { return test.Accepts(*text++); });
}

// Only the positions at which both the first and the last test pass are examined in full.
size_t LikePattern::Find(const Part& part, std::string_view text) {
  if (text.size() < part.size()) return std::string_view::npos;
  const size_t last = part.size() - 1, positions = text.size() - last;
  if (positions < 8) {
    for (size_t at = 0; at < positions; ++at)
      if (IsAt(part, text.data() + at)) return at;
    return std::string_view::npos;
  }
  const auto mismatches = [&text](ByteTest test, size_t at) {
    const auto word = LoadFixed<uint64_t>(text.data() + at);
    return (word | test.ignored * kOneInEachByte) ^ test.value * kOneInEachByte;
  };
  for (size_t next = 0; next < positions; next += 8) {
    const size_t first = std::min(next, positions - 8);
    uint64_t hits = ZeroBytesOf(mismatches(part[0], first) | mismatches(part[last], first + last));
    for (; hits != 0; hits &= hits - 1) {
      const size_t at = first + std::countr_zero(hits) / 8;
      if (IsAt(part, text.data() + at)) return at;
      CountWork();
    }
  }
  return std::string_view::npos;
}

bool LikePattern::MatchesAscii(std::string_view text) const {
  const Part &head = parts_.front(), &tail = parts_.back();
  if (parts_.size() == 1) return text.size() == head.size() && IsAt(head, text.data());
  if (text.size() < head.size() + tail.size() || !IsAt(head, text.data()) ||
      !IsAt(tail, text.data() + text.size() - tail.size())) {
    return false;
  }
  text = text.substr(head.size(), text.size() - head.size() - tail.size());
  for (size_t i = 1; i + 1 < parts_.size(); ++i) {
    const size_t at = Find(parts_[i], text);
    if (at == std::string_view::npos) return false;
    text.remove_prefix(at + parts_[i].size());
  }
  return true;
}

bool LikePattern::Matches(std::string_view text) const {
  if (parts_.empty() || !IsAscii(text)) return collation_.Like(text, pattern_, escape_);
  return MatchesAscii(text);
}

}  // namespace sixfold::types
