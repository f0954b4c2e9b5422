#include "core/engine/types/geometry/cells.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>

namespace sixfold::geometry {
namespace {

Box BoxAround(Point a, Point b) {
  Box box;
  box.Add(a);
  box.Add(b);
  return box;
}

bool RangesContain(const std::vector<CellRange>& ranges, const Cell& cell) {
  for (const CellRange& range : ranges) {
    if (range.first <= cell && cell <= range.last) return true;
  }
  return false;
}

/// Returns a coordinate of random magnitude. Many of the results are close to each other.
double RandomCoordinate(std::mt19937_64& random) {
  const double share = std::uniform_real_distribution<double>(-1, 1)(random);
  return share * std::pow(10, std::uniform_int_distribution<int>(-3, 9)(random));
}

TEST(CellsTest, FindsIntersectingBoxes) {
  std::mt19937_64 random(7);
  int intersecting = 0;
  for (int i = 0; i < 40'000; ++i) {
    const Point corner{RandomCoordinate(random), RandomCoordinate(random)};
    const double size = std::abs(RandomCoordinate(random));
    const Box a = BoxAround(corner, {corner.x + size, corner.y + size / 3});
    const Box b = BoxAround({RandomCoordinate(random), RandomCoordinate(random)},
                            {RandomCoordinate(random), RandomCoordinate(random)});
    if (!a.Intersects(b)) continue;
    ++intersecting;
    ASSERT_TRUE(RangesContain(CellsIntersecting(b), CellOf(a))) << i;
  }
  EXPECT_GT(intersecting, 2'000);
}

TEST(CellsTest, RangesAreSortedAndBounded) {
  std::mt19937_64 random(8);
  for (int i = 0; i < 1'000; ++i) {
    const std::vector<CellRange> ranges =
        CellsIntersecting(BoxAround({RandomCoordinate(random), RandomCoordinate(random)},
                                    {RandomCoordinate(random), RandomCoordinate(random)}));
    EXPECT_LE(ranges.size(), 12u * 15u);
    for (size_t k = 0; k < ranges.size(); ++k) {
      EXPECT_LE(ranges[k].first, ranges[k].last);
      if (k > 0) {
        EXPECT_LT(ranges[k - 1].last, ranges[k].first);
      }
    }
  }
}

TEST(CellsTest, SmallSearchExcludesMostCells) {
  const std::vector<CellRange> ranges = CellsIntersecting(BoxAround({48.1, 11.5}, {48.2, 11.6}));
  int found = 0;
  for (int x = 0; x < 100; ++x) {
    for (int y = 0; y < 100; ++y) {
      const Point point{x + 0.15, y + 0.55};
      found += RangesContain(ranges, CellOf(BoxAround(point, point))) ? 1 : 0;
    }
  }
  EXPECT_GE(found, 1);
  EXPECT_LE(found, 20);
}

TEST(CellsTest, HandlesExtremeCoordinates) {
  const double huge = std::numeric_limits<double>::max();
  const Box everything = BoxAround({-huge, -huge}, {huge, huge});
  EXPECT_TRUE(RangesContain(CellsIntersecting(BoxAround({0, 0}, {0, 0})), CellOf(everything)));
  EXPECT_TRUE(
      RangesContain(CellsIntersecting(everything), CellOf(BoxAround({-0.0, 0.0}, {huge, huge}))));
  EXPECT_TRUE(CellsIntersecting(Box()).empty());
}

}  // namespace
}  // namespace sixfold::geometry
