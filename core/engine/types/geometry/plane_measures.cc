#include "core/engine/types/geometry/plane_measures.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "core/engine/types/geometry/relate.h"

namespace sixfold::geometry {
namespace {

constexpr double kInfinity = std::numeric_limits<double>::infinity();

double DistanceToSegment(Point point, Point a, Point b) {
  const double dx = b.x - a.x, dy = b.y - a.y;
  const double length_squared = dx * dx + dy * dy;
  if (length_squared == 0) return PlaneDistance(point, a);
  const double along = ((point.x - a.x) * dx + (point.y - a.y) * dy) / length_squared;
  if (along <= 0) return PlaneDistance(point, a);
  if (along >= 1) return PlaneDistance(point, b);
  return PlaneDistance(point, {a.x + along * dx, a.y + along * dy});
}

std::vector<Line> AllLines(const Shapes& shapes) {
  std::vector<Line> lines = shapes.lines;
  for (const Point& point : shapes.points) lines.push_back({point, point});
  for (const Polygon& polygon : shapes.polygons)
    lines.insert(lines.end(), polygon.begin(), polygon.end());
  return lines;
}

double DistanceFromPoints(const Line& points, const Line& line) {
  double nearest = kInfinity;
  for (const Point& point : points) {
    for (size_t i = 0; i + 1 < line.size(); ++i)
      nearest = std::min(nearest, DistanceToSegment(point, line[i], line[i + 1]));
  }
  return nearest;
}

/// Returns a positive value if the path from `a` through `b` to `c` turns left.
double Turn(Point a, Point b, Point c) {
  return (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);
}

}  // namespace

double PlaneDistance(Point a, Point b) {
  const double dx = a.x - b.x, dy = a.y - b.y;
  return std::sqrt(dx * dx + dy * dy);
}

double PlaneDistance(const Shapes& a, const Shapes& b) {
  if (Intersect(a, b)) return 0;
  const std::vector<Line> a_lines = AllLines(a), b_lines = AllLines(b);
  double nearest = kInfinity;
  for (const Line& x : a_lines) {
    for (const Line& y : b_lines)
      nearest = std::min({nearest, DistanceFromPoints(x, y), DistanceFromPoints(y, x)});
  }
  return nearest;
}

Geometry ConvexHullOf(std::vector<Point> points) {
  std::sort(points.begin(), points.end(),
            [](Point a, Point b) { return a.x != b.x ? a.x < b.x : a.y < b.y; });
  points.erase(std::unique(points.begin(), points.end()), points.end());
  if (points.size() == 1) return Geometry::Of(points[0]);
  // Andrew's monotone chain: build the lower hull from left to right, then the upper hull from
  // right to left.
  Line hull;
  const auto add = [&hull](Point point, size_t fixed) {
    while (hull.size() >= fixed + 2 && Turn(hull[hull.size() - 2], hull.back(), point) <= 0)
      hull.pop_back();
    hull.push_back(point);
  };
  for (const Point& point : points) add(point, 0);
  const size_t lower = hull.size() - 1;
  for (size_t i = points.size() - 1; i-- > 0;) add(points[i], lower);
  constexpr size_t kRingMin = 4;
  if (hull.size() < kRingMin) return Geometry::Line({points.front(), points.back()});
  return PolygonOf({hull});
}

double FrechetDistance(const Line& a, const Line& b, const PointDistance& distance) {
  // leash[j] is the shortest leash with which a[i] and b[j] can be reached.
  std::vector<double> leash(b.size(), kInfinity);
  for (size_t i = 0; i < a.size(); ++i) {
    double diagonal = i == 0 ? 0 : kInfinity;
    for (size_t j = 0; j < b.size(); ++j) {
      const double before = leash[j];
      double reached = std::min(diagonal, before);
      if (j > 0) reached = std::min(reached, leash[j - 1]);
      leash[j] = std::max(reached, distance(a[i], b[j]));
      diagonal = before;
    }
  }
  return leash.back();
}

double HausdorffDistance(const std::vector<Point>& a, const std::vector<Point>& b,
                         const PointDistance& distance) {
  double longest = 0;
  for (const Point& from : a) {
    double nearest = kInfinity;
    for (const Point& to : b) nearest = std::min(nearest, distance(from, to));
    longest = std::max(longest, nearest);
  }
  return longest;
}

}  // namespace sixfold::geometry
