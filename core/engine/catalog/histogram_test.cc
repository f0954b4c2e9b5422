#include "core/engine/catalog/histogram.h"

#include <gtest/gtest.h>

namespace sixfold::catalog {
namespace {

Histogram Example() {
  Histogram histogram;
  histogram.type = types::TypeId::kInt;
  histogram.nulls = 0.2;
  histogram.buckets = {{"b", "d", "2", "4", 0.4, 2}, {"f", "f", "6", "6", 0.8, 1}};
  return histogram;
}

TEST(HistogramTest, EstimatesRowFractions) {
  const Histogram histogram = Example();
  EXPECT_DOUBLE_EQ(histogram.Below("a", true), 0);
  EXPECT_DOUBLE_EQ(histogram.Below("b", false), 0);
  EXPECT_DOUBLE_EQ(histogram.Below("b", true), 0.2);
  EXPECT_DOUBLE_EQ(histogram.Below("c", true), 0.2);
  EXPECT_DOUBLE_EQ(histogram.Below("d", true), 0.4);
  EXPECT_DOUBLE_EQ(histogram.Below("e", false), 0.4);
  EXPECT_DOUBLE_EQ(histogram.Below("z", false), 0.8);
  EXPECT_DOUBLE_EQ(histogram.Equal("f"), 0.4);
  EXPECT_DOUBLE_EQ(histogram.Equal("d"), 0.2);
  EXPECT_DOUBLE_EQ(histogram.Equal("e"), 0);
}

TEST(HistogramTest, EncodingRoundTrips) {
  const Histogram histogram = Example();
  const std::string bytes = EncodeHistogram(histogram);
  const std::optional<Histogram> back = DecodeHistogram(bytes);
  ASSERT_TRUE(back.has_value());
  EXPECT_EQ(back->ToJson(), histogram.ToJson());
  for (size_t cut = 0; cut < bytes.size(); cut++)
    EXPECT_FALSE(DecodeHistogram(std::string_view(bytes).substr(0, cut)).has_value()) << cut;
}

}  // namespace
}  // namespace sixfold::catalog
