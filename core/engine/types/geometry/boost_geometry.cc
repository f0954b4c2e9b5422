// Implements the functions of overlay.h, buffer.h and validity.h with Boost.Geometry. They are in
// one file because the library compiles slowly and the three parts share most of their templates.
#include "core/engine/types/geometry/boost_enum_constants.h"
// The header above must come first.
#include <boost/geometry/algorithms/buffer.hpp>
#include <boost/geometry/algorithms/centroid.hpp>
#include <boost/geometry/algorithms/difference.hpp>
#include <boost/geometry/algorithms/intersection.hpp>
#include <boost/geometry/algorithms/is_simple.hpp>
#include <boost/geometry/algorithms/is_valid.hpp>
#include <boost/geometry/algorithms/simplify.hpp>
#include <boost/geometry/algorithms/union.hpp>
#include <boost/geometry/geometries/linestring.hpp>
#include <boost/geometry/geometries/multi_linestring.hpp>
#include <boost/geometry/geometries/multi_point.hpp>
#include <boost/geometry/geometries/multi_polygon.hpp>
#include <boost/geometry/geometries/point_xy.hpp>
#include <boost/geometry/geometries/polygon.hpp>
#include <boost/geometry/strategies/buffer.hpp>
#include <boost/geometry/strategies/strategies.hpp>

#include "core/engine/types/geometry/buffer.h"
#include "core/engine/types/geometry/overlay.h"
#include "core/engine/types/geometry/validity.h"

namespace sixfold::geometry {
namespace {

namespace bg = boost::geometry;

// The Boost.Geometry types, and the conversions to and from them.

using PlanePoint = bg::model::d2::point_xy<double>;
using PlaneLine = bg::model::linestring<PlanePoint>;
using PlanePolygon = bg::model::polygon<PlanePoint, false>;  // Outer rings are counterclockwise.
using PlanePoints = bg::model::multi_point<PlanePoint>;
using PlaneLines = bg::model::multi_linestring<PlaneLine>;
using PlanePolygons = bg::model::multi_polygon<PlanePolygon>;

template <typename Range>
void Fill(const Line& line, Range* out) {
  for (const Point& point : line) out->emplace_back(point.x, point.y);
}

template <typename Range>
Line LineOf(const Range& range) {
  Line line;
  for (const PlanePoint& point : range) line.push_back({point.x(), point.y()});
  return line;
}

PlanePoints ToModel(const std::vector<Point>& points) {
  PlanePoints model;
  Fill(points, &model);
  return model;
}

PlaneLines ToModel(const std::vector<Line>& lines) {
  PlaneLines model;
  model.resize(lines.size());
  for (size_t i = 0; i < lines.size(); ++i) Fill(lines[i], &model[i]);
  return model;
}

PlanePolygons ToModel(const std::vector<Polygon>& polygons) {
  PlanePolygons model;
  model.resize(polygons.size());
  for (size_t i = 0; i < polygons.size(); ++i) {
    Fill(polygons[i][0], &model[i].outer());
    model[i].inners().resize(polygons[i].size() - 1);
    for (size_t k = 1; k < polygons[i].size(); ++k) Fill(polygons[i][k], &model[i].inners()[k - 1]);
  }
  return model;
}

std::vector<Point> FromModel(const PlanePoints& model) { return LineOf(model); }

std::vector<Line> FromModel(const PlaneLines& model) {
  std::vector<Line> lines;
  for (const PlaneLine& line : model) lines.push_back(LineOf(line));
  return lines;
}

std::vector<Polygon> FromModel(const PlanePolygons& model) {
  std::vector<Polygon> polygons;
  for (const PlanePolygon& polygon : model) {
    polygons.push_back({LineOf(polygon.outer())});
    for (const auto& inner : polygon.inners()) polygons.back().push_back(LineOf(inner));
  }
  return polygons;
}

/// Runs a Boost.Geometry overlay operation and converts its exceptions to InvalidOverlay.
template <typename Result, typename A, typename B, typename Operation>
auto Overlay(const A& a, const B& b, Operation operation) {
  try {
    Result result;
    operation(ToModel(a), ToModel(b), result);
    return FromModel(result);
  } catch (const bg::exception& e) {
    throw InvalidOverlay(e.what());
  }
}

constexpr auto kIntersect = [](const auto& a, const auto& b, auto& out) {
  bg::intersection(a, b, out);
};
constexpr auto kSubtract = [](const auto& a, const auto& b, auto& out) {
  bg::difference(a, b, out);
};

}  // namespace

Polygons Intersection(const Polygons& a, const Polygons& b) {
  return Overlay<PlanePolygons>(a, b, kIntersect);
}

Polygons Union(const Polygons& a, const Polygons& b) {
  return Overlay<PlanePolygons>(
      a, b, [](const auto& x, const auto& y, auto& out) { bg::union_(x, y, out); });
}

Polygons Difference(const Polygons& a, const Polygons& b) {
  return Overlay<PlanePolygons>(a, b, kSubtract);
}

Lines Intersection(const Lines& a, const Polygons& b) {
  return Overlay<PlaneLines>(a, b, kIntersect);
}

Lines Difference(const Lines& a, const Polygons& b) { return Overlay<PlaneLines>(a, b, kSubtract); }

Lines Intersection(const Lines& a, const Lines& b) { return Overlay<PlaneLines>(a, b, kIntersect); }

Lines Difference(const Lines& a, const Lines& b) { return Overlay<PlaneLines>(a, b, kSubtract); }

Points Crossings(const Lines& a, const Lines& b) { return Overlay<PlanePoints>(a, b, kIntersect); }

// The functions of validity.h.

bool AreValid(const std::vector<Polygon>& polygons) { return bg::is_valid(ToModel(polygons)); }

bool IsSimple(const std::vector<Line>& lines) { return bg::is_simple(ToModel(lines)); }

Point CentroidOf(const Shapes& shapes) {
  PlanePoint center;
  if (!shapes.polygons.empty()) {
    bg::centroid(ToModel(shapes.polygons), center);
  } else if (!shapes.lines.empty()) {
    bg::centroid(ToModel(shapes.lines), center);
  } else {
    bg::centroid(ToModel(shapes.points), center);
  }
  return {center.x(), center.y()};
}

Shapes SimplifyShapes(const Shapes& shapes, double distance) {
  Shapes result;
  result.points = shapes.points;
  PlaneLines lines;
  bg::simplify(ToModel(shapes.lines), lines, distance);
  PlanePolygons polygons;
  bg::simplify(ToModel(shapes.polygons), polygons, distance);
  result.lines = FromModel(lines);
  for (Polygon& polygon : FromModel(polygons)) {
    constexpr size_t kRingMin = 4;
    if (polygon.front().size() < kRingMin) continue;
    std::erase_if(polygon, [](const Line& ring) { return ring.size() < kRingMin; });
    result.polygons.push_back(std::move(polygon));
  }
  return result;
}

// The functions of buffer.h.

namespace {

namespace strategy = boost::geometry::strategy::buffer;

// Each of the following types selects between two Boost.Geometry strategies at run time. Strategies
// are template arguments, so every combination would otherwise instantiate the whole algorithm
// again.

struct Joins {
  strategy::join_round round;
  strategy::join_miter mitre;
  bool is_mitred;

  template <typename Point_, typename Distance, typename Range>
  bool apply(const Point_& crossing, const Point_& vertex, const Point_& before,
             const Point_& after, const Distance& distance, Range& out) const {
    return is_mitred ? mitre.apply(crossing, vertex, before, after, distance, out)
                     : round.apply(crossing, vertex, before, after, distance, out);
  }
  template <typename Number>
  Number max_distance(const Number& distance) const {
    return is_mitred ? mitre.max_distance(distance) : round.max_distance(distance);
  }
};

struct Ends {
  strategy::end_round round;
  strategy::end_flat flat;
  bool is_flat;

  template <typename Point_, typename Range, typename Distance>
  void apply(const Point_& before, const Point_& left, const Point_& end, const Point_& right,
             strategy::buffer_side_selector side, const Distance& distance, Range& out) const {
    is_flat ? flat.apply(before, left, end, right, side, distance, out)
            : round.apply(before, left, end, right, side, distance, out);
  }
  template <typename Number>
  Number max_distance(const Number& distance) const {
    return is_flat ? flat.max_distance(distance) : round.max_distance(distance);
  }
  strategy::piece_type get_piece_type() const {
    return is_flat ? flat.get_piece_type() : round.get_piece_type();
  }
};

struct PointShapes {
  strategy::point_circle circle;
  strategy::point_square square;
  bool is_square;

  template <typename Point_, typename Distance, typename Range>
  void apply(const Point_& point, const Distance& distance, Range& out) const {
    is_square ? square.apply(point, distance, out) : circle.apply(point, distance, out);
  }
};

template <typename Model>
PlanePolygons BufferOf(const Model& model, double distance, const BufferStyle& style) {
  const Joins joins{strategy::join_round(style.join_round), strategy::join_miter(style.mitre_limit),
                    style.mitred_joins};
  const Ends ends{strategy::end_round(style.end_round), {}, style.flat_ends};
  const PointShapes points{strategy::point_circle(style.point_circle), {}, style.square_points};
  PlanePolygons result;
  bg::buffer(model, result, strategy::distance_symmetric<double>(distance),
             strategy::side_straight(), joins, ends, points);
  return result;
}

}  // namespace

std::vector<Polygon> Buffer(const Shapes& shapes, double distance, const BufferStyle& style) {
  try {
    std::vector<Polygon> result;
    const auto add = [&result](std::vector<Polygon> more) {
      result = result.empty() ? std::move(more) : Union(result, more);
    };
    if (!shapes.points.empty() && distance > 0)
      add(FromModel(BufferOf(ToModel(shapes.points), distance, style)));
    if (!shapes.lines.empty() && distance > 0)
      add(FromModel(BufferOf(ToModel(shapes.lines), distance, style)));
    if (!shapes.polygons.empty())
      add(FromModel(BufferOf(ToModel(shapes.polygons), distance, style)));
    return result;
  } catch (const bg::exception& e) {
    throw InvalidOverlay(e.what());
  }
}

}  // namespace sixfold::geometry
