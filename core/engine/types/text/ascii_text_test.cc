// Compares the fast paths for ASCII text with the general functions of every collation.
#include <gtest/gtest.h>

#include <span>

#include "core/base/random.h"
#include "core/engine/types/text/ascii_order.h"
#include "core/engine/types/text/like_pattern.h"

namespace sixfold::types {
namespace {

std::span<const Collation> EveryCollation() {
  size_t count = 0;
  const Collation* const first = AllCollations(&count);
  return {first, count};
}

/// Returns up to `max_length` characters of `alphabet`, without those that `charset` lacks.
std::string DrawText(Random& random, const Charset& charset, std::u32string_view alphabet,
                     size_t max_length) {
  std::string text;
  for (size_t n = random.Uniform(max_length + 1); n > 0; --n)
    EncodeChar(charset, alphabet[random.Uniform(alphabet.size())], &text);
  return text;
}

TEST(IsAsciiTest, FindsAHighByteAtEveryPosition) {
  for (size_t length = 0; length < 27; ++length) {
    EXPECT_TRUE(IsAscii(std::string(length, '\x7F')));
    for (size_t at = 0; at < length; ++at)
      EXPECT_FALSE(IsAscii(std::string(length, 'a').replace(at, 1, "\x80"))) << length << " " << at;
  }
}

TEST(AsciiOrderTest, ExistsOnlyWhereSingleCharactersDecideTheOrder) {
  for (const char* name : {"utf8mb4_0900_ai_ci", "utf8mb4_general_ci", "utf8mb4_unicode_ci",
                           "utf8mb4_bin", "latin1_swedish_ci", "binary"})
    EXPECT_NE(AsciiOrder::Of(*FindCollation(name)), nullptr) << name;
  for (const char* name : {"utf8mb4_0900_as_cs", "utf8mb4_cs_0900_ai_ci", "utf16_general_ci"})
    EXPECT_EQ(AsciiOrder::Of(*FindCollation(name)), nullptr) << name;
}

TEST(AsciiOrderTest, AgreesWithEveryCollation) {
  constexpr std::u32string_view kAlphabet = U"aAacChHlLsSzZ   09_-[\\~\t\x01\x7Fßäé\u0301я中";
  SeededRandom random(1);
  for (const Collation& collation : EveryCollation()) {
    const AsciiOrder* const order = AsciiOrder::Of(collation);
    for (int i = 0; order != nullptr && i < 1500; ++i) {
      const std::string stem = DrawText(random, *collation.charset, kAlphabet, 2);
      const std::string a = stem + DrawText(random, *collation.charset, kAlphabet, 3);
      const std::string b = stem + DrawText(random, *collation.charset, kAlphabet, 3);
      ASSERT_EQ(order->Compare(a, b), collation.Compare(a, b))
          << collation.name << " '" << a << "' '" << b << "'";
    }
  }
}

/// Matches random texts against a random pattern in both ways, and returns the number of matches.
int CompareLikeMatches(Random& random, const Collation& collation) {
  constexpr uint32_t kEscapes[] = {'\\', '\\', 0, 'b', '%'};
  const uint32_t escape = kEscapes[random.Uniform(std::size(kEscapes))];
  const std::string pattern = DrawText(random, *collation.charset, U"%%%%%__aaAbB \\[ä\x01", 7);
  const LikePattern prepared(collation, pattern, escape);
  int matches = 0;
  for (int i = 0; i < 30; ++i) {
    const std::u32string_view alphabet = i % 5 == 0 ? U"abä%中" : U"aaaAAbbB %_\\{[\x01\x02";
    const std::string text = DrawText(random, *collation.charset, alphabet, i % 2 == 0 ? 4 : 40);
    const bool expected = collation.Like(text, pattern, escape);
    EXPECT_EQ(prepared.Matches(text), expected)
        << collation.name << " '" << text << "' LIKE '" << pattern << "' ESCAPE " << escape;
    matches += expected;
  }
  return matches;
}

TEST(LikePatternTest, AgreesWithEveryCollation) {
  SeededRandom random(2);
  for (const Collation& collation : EveryCollation()) {
    int matches = 0;
    for (int i = 0; i < (&collation == &kUtf8mb4Collation ? 3000 : 80); ++i) {
      matches += CompareLikeMatches(random, collation);
      if (HasFailure()) return;
    }
    EXPECT_GT(matches, 0) << collation.name;
  }
}

TEST(LikePatternTest, FindsAPartAtEveryOffset) {
  const LikePattern pattern(kUtf8mb4Collation, "%a_c%", '\\');
  for (size_t before = 0; before < 20; ++before) {
    for (size_t after = 0; after < 20; ++after) {
      EXPECT_TRUE(pattern.Matches(std::string(before, 'c') + "AbC" + std::string(after, 'a')));
      EXPECT_FALSE(pattern.Matches(std::string(before, 'c') + "AC" + std::string(after, 'a')));
    }
  }
}

}  // namespace
}  // namespace sixfold::types
