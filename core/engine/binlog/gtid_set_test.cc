#include "core/engine/binlog/gtid_set.h"

#include <gtest/gtest.h>

#include <bitset>

#include "core/base/random.h"

namespace sixfold::binlog {
namespace {

const std::string kFirstSource = "00000000-0000-0000-0000-00000000000a";
const std::string kSecondSource = "10000000-0000-0000-0000-00000000000b";

TEST(GtidSetTest, PrintsSortedAndMergedIntervals) {
  const auto set = GtidSet::Parse(kSecondSource + ":7, " + kFirstSource + ":5-6:1-2:3: 9 ,\n");
  ASSERT_TRUE(set);
  EXPECT_EQ(set->ToString(), kFirstSource + ":1-3:5-6:9,\n" + kSecondSource + ":7");
  EXPECT_EQ(GtidSet::Decode(set->Encode()), set);
}

TEST(GtidSetTest, RejectsMalformedText) {
  for (const char* numbers : {"", ":0", ":x", ":1-x", ":9223372036854775807"})
    EXPECT_FALSE(GtidSet::Parse(kFirstSource + numbers)) << numbers;
  EXPECT_FALSE(GtidSet::Parse("a:1"));
  EXPECT_FALSE(Gtid::Parse(kFirstSource + ":1-2"));
}

TEST(GtidSetTest, RejectsTruncatedAndOversizedEncodings) {
  const std::string encoded = GtidSet::Parse(kFirstSource + ":1-3:5")->Encode();
  for (size_t size = 0; size < encoded.size(); ++size)
    EXPECT_FALSE(GtidSet::Decode(encoded.substr(0, size))) << size;
  EXPECT_FALSE(GtidSet::Decode(encoded + 'x'));
  EXPECT_FALSE(GtidSet::Decode(std::string(64, '\xff')));
}

TEST(GtidSetTest, AgreesWithASetOfBits) {
  const Uuid source = *Uuid::Parse(kFirstSource);
  SeededRandom random(1);
  GtidSet set;
  std::bitset<64> expected;
  for (int round = 0; round < 2000; ++round) {
    const uint64_t first = 1 + random.Uniform(50), last = first + random.Uniform(8);
    const bool adds = random.Uniform(2) == 0;
    GtidSet other;
    other.Add(source, {first, last});
    adds ? set.Add(other) : set.Subtract(other);
    for (uint64_t number = first; number <= last; ++number) expected[number] = adds;
    ASSERT_EQ(set.Contains(other), adds);
    ASSERT_EQ(GtidSet::Parse(set.ToString()), set);
    for (uint64_t number = 1; number < expected.size(); ++number)
      ASSERT_EQ(set.Contains(Gtid{source, number}), expected[number]);
  }
}

TEST(GtidSetTest, EachTagHasItsOwnNumbers) {
  const GtidSet set = *GtidSet::Parse(kFirstSource + ":Zeta:2:alpha:1-3," + kFirstSource + ":5");
  EXPECT_EQ(set.ToString(), kFirstSource + ":5:alpha:1-3:zeta:2");
  EXPECT_EQ(GtidSet::Decode(set.Encode()), set);
  EXPECT_TRUE(set.Contains(*Gtid::Parse(kFirstSource + ":zeta:2")));
  EXPECT_FALSE(set.Contains(*Gtid::Parse(kFirstSource + ":2")));
  EXPECT_FALSE(GtidSet::Parse(kFirstSource + ":" + std::string(kMaxGtidTagBytes + 1, 'a') + ":1"));
}

}  // namespace
}  // namespace sixfold::binlog
