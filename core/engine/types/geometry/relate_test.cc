#include "core/engine/types/geometry/relate.h"

#include <gtest/gtest.h>

#include "core/engine/types/geometry/wkt.h"

namespace sixfold::geometry {
namespace {

std::string MatrixOf(std::string_view a, std::string_view b) {
  Geometry first, second;
  EXPECT_TRUE(ParseWkt(a, &first) && ParseWkt(b, &second));
  const Matrix matrix = Relate(ShapesOf(first), ShapesOf(second));
  std::string text;
  for (const Location x : {kInterior, kBoundary, kExterior}) {
    for (const Location y : {kInterior, kBoundary, kExterior}) {
      const int dimension = matrix.at(x, y);
      text.push_back(dimension < 0 ? 'F' : static_cast<char>('0' + dimension));
    }
  }
  return text;
}

constexpr std::string_view kSquare = "POLYGON((0 0,4 0,4 4,0 4,0 0))";

TEST(RelateTest, Areas) {
  EXPECT_EQ(MatrixOf(kSquare, kSquare), "2FFF1FFF2");
  EXPECT_EQ(MatrixOf(kSquare, "POLYGON((1 1,2 1,2 2,1 2,1 1))"), "212FF1FF2");
  EXPECT_EQ(MatrixOf(kSquare, "POLYGON((2 2,6 2,6 6,2 6,2 2))"), "212101212");
  EXPECT_EQ(MatrixOf(kSquare, "POLYGON((4 0,8 0,8 4,4 4,4 0))"), "FF2F11212");
  EXPECT_EQ(MatrixOf(kSquare, "POLYGON((8 8,9 8,9 9,8 8))"), "FF2FF1212");
  EXPECT_EQ(MatrixOf(kSquare, "POLYGON((4 4,5 4,5 5,4 4))"), "FF2F01212");
}

TEST(RelateTest, LinesAndAreas) {
  EXPECT_EQ(MatrixOf("LINESTRING(-1 2,9 2)", kSquare), "101FF0212");
  EXPECT_EQ(MatrixOf("LINESTRING(0 0,4 0)", kSquare), "F1FF0F212");
  EXPECT_EQ(MatrixOf("LINESTRING(1 1,2 2)", kSquare), "1FF0FF212");
}

TEST(RelateTest, Lines) {
  EXPECT_EQ(MatrixOf("LINESTRING(0 0,4 4)", "LINESTRING(0 4,4 0)"), "0F1FF0102");
  EXPECT_EQ(MatrixOf("LINESTRING(0 0,4 0)", "LINESTRING(2 0,6 0)"), "1010F0102");
  EXPECT_EQ(MatrixOf("LINESTRING(0 0,4 0)", "LINESTRING(4 0,4 4)"), "FF1F00102");
  EXPECT_EQ(MatrixOf("LINESTRING(0 0,1 0,1 1,0 0)", "POINT(0 0)"), "0F1FFFFF2");
}

TEST(RelateTest, Points) {
  EXPECT_EQ(MatrixOf("POINT(4 2)", kSquare), "F0FFFF212");
  EXPECT_EQ(MatrixOf("MULTIPOINT(1 1,9 9)", kSquare), "0F0FFF212");
  EXPECT_EQ(MatrixOf("POINT(1 1)", "POINT(1 1)"), "0FFFFFFF2");
}

TEST(RelateTest, HandlesInexactCoordinates) {
  EXPECT_EQ(MatrixOf("LINESTRING(0 0,0.3 0.1)", "LINESTRING(0 0,0.1 0.03333333333333333)")[0], '1');
  EXPECT_EQ(MatrixOf("POLYGON((0 0,0.3 0,0.3 0.1,0 0))", "POINT(0.15 0.05)"), "FF20F1FF2");
}

}  // namespace
}  // namespace sixfold::geometry
