#include "core/engine/types/geometry/geodesic.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numbers>

#include "core/engine/types/error/require_stack.h"

namespace sixfold::geometry {
namespace {

constexpr double kDegree = std::numbers::pi / 180;

/// Returns the difference between two longitudes, normalized to the range -180 to 180 degrees.
double LongitudeDifference(double from, double to) {
  double step = to - from;
  if (step > 180) step -= 360;
  if (step < -180) step += 360;
  return step;
}

template <typename Map>
Shapes MapPoints(const Shapes& shapes, Map map) {
  Shapes result;
  result.from_collection = shapes.from_collection;
  const auto line_of = [&map](const Line& line) {
    Line mapped;
    for (const Point& point : line) mapped.push_back(map(point));
    return mapped;
  };
  for (const Point& point : shapes.points) result.points.push_back(map(point));
  for (const Line& line : shapes.lines) result.lines.push_back(line_of(line));
  for (const Polygon& polygon : shapes.polygons) {
    result.polygons.emplace_back();
    for (const Line& ring : polygon) result.polygons.back().push_back(line_of(ring));
  }
  return result;
}

/// Makes outer rings counterclockwise and holes clockwise. Projection may have reversed their
/// direction.
void Orient(Shapes* shapes) {
  for (Polygon& polygon : shapes->polygons) {
    for (Line& ring : polygon) {
      const bool is_outer = &ring == &polygon.front();
      if ((TwiceSignedAreaOf(ring) < 0) == is_outer) std::reverse(ring.begin(), ring.end());
    }
  }
}

/// Returns the distance in metres from `point` to the nearest point of the edge from `a` to `b`.
double EdgeDistance(const Ellipsoid& ellipsoid, Point point, Point a, Point b) {
  const double step = LongitudeDifference(a.x, b.x);
  // Approximate the geodesic by projecting points of the chord onto the surface. This is accurate
  // enough for the edge lengths found in practice.
  const auto at = [&](double t) {
    const double ax = std::cos(a.y * kDegree), bx = std::cos(b.y * kDegree);
    const double x = ax * (1 - t) + bx * std::cos(step * kDegree) * t;
    const double y = bx * std::sin(step * kDegree) * t;
    const double z = std::sin(a.y * kDegree) * (1 - t) + std::sin(b.y * kDegree) * t;
    return Point{a.x + std::atan2(y, x) / kDegree, std::atan2(z, std::hypot(x, y)) / kDegree};
  };
  double low = 0, high = 1;
  constexpr int kSteps = 60;
  for (int i = 0; i < kSteps; ++i) {
    const double third = (high - low) / 3;
    const double left = GeodesicDistance(ellipsoid, point, at(low + third));
    const double right = GeodesicDistance(ellipsoid, point, at(high - third));
    (left < right ? high : low) = left < right ? high - third : low + third;
  }
  return std::min({GeodesicDistance(ellipsoid, point, at((low + high) / 2)),
                   GeodesicDistance(ellipsoid, point, a), GeodesicDistance(ellipsoid, point, b)});
}

std::vector<Line> LinesOf(const Shapes& shapes) {
  std::vector<Line> lines = shapes.lines;
  for (const Point& point : shapes.points) lines.push_back({point});
  for (const Polygon& polygon : shapes.polygons)
    lines.insert(lines.end(), polygon.begin(), polygon.end());
  return lines;
}

double DistanceToLine(const Ellipsoid& ellipsoid, Point point, const Line& line) {
  if (line.size() == 1) return GeodesicDistance(ellipsoid, point, line[0]);
  double nearest = std::numeric_limits<double>::infinity();
  for (size_t i = 0; i + 1 < line.size(); ++i)
    nearest = std::min(nearest, EdgeDistance(ellipsoid, point, line[i], line[i + 1]));
  return nearest;
}

/// The authalic sphere, which has the same surface area as the ellipsoid. LatitudeOf() returns the
/// latitude on the sphere below which lies the same fraction of the surface.
struct AuthalicSphere {
  explicit AuthalicSphere(const Ellipsoid& ellipsoid)
      : eccentricity(std::sqrt(ellipsoid.flattening() * (2 - ellipsoid.flattening()))),
        pole(Share(1)),
        radius_squared(ellipsoid.semi_major * ellipsoid.semi_major * pole / 2) {}

  double Share(double sine) const {
    const double e = eccentricity;
    if (e == 0) return 2 * sine;
    return (1 - e * e) * (sine / (1 - e * e * sine * sine) + std::atanh(e * sine) / e);
  }
  double LatitudeOf(double latitude) const {
    return std::asin(std::clamp(Share(std::sin(latitude)) / pole, -1.0, 1.0));
  }

  double eccentricity;
  double pole;
  double radius_squared;
};

double RingArea(const AuthalicSphere& sphere, const Line& ring) {
  double sum = 0;
  for (size_t i = 0; i + 1 < ring.size(); ++i) {
    const double step = LongitudeDifference(ring[i].x, ring[i + 1].x) * kDegree;
    const double a = std::tan(sphere.LatitudeOf(ring[i].y * kDegree) / 2);
    const double b = std::tan(sphere.LatitudeOf(ring[i + 1].y * kDegree) / 2);
    sum += 2 * std::atan2(std::tan(step / 2) * (a + b), 1 + a * b);
  }
  return std::abs(sum) * sphere.radius_squared;
}

/// Extends `box` to the northernmost and southernmost latitudes of an edge, if the edge reaches
/// them between its end points.
void AddExtremeLatitudes(Point a, Point b, Box* box) {
  const double step = LongitudeDifference(a.x, b.x) * kDegree;
  if (step == 0) return;
  const double tan_a = std::tan(a.y * kDegree), tan_b = std::tan(b.y * kDegree);
  // tan(latitude) = A cos(longitude) + B sin(longitude) along a great circle.
  const double sine_part = (tan_b - tan_a * std::cos(step)) / std::sin(step);
  const double apex = std::atan2(sine_part, tan_a);
  for (const double at : {apex, apex + (apex > 0 ? -1 : 1) * std::numbers::pi}) {
    if (at * step <= 0 || std::abs(at) >= std::abs(step)) continue;
    const double latitude = std::atan(tan_a * std::cos(at) + sine_part * std::sin(at)) / kDegree;
    box->Add({a.x, latitude});
  }
}

void AddGeographicBox(const Geometry& geometry, Box* box) {
  RequireStack();
  const std::vector<Point>& points = geometry.points;
  for (const Point& point : points) box->Add(point);
  for (size_t i = 0; i + 1 < points.size(); ++i) {
    const double step = std::abs(points[i + 1].x - points[i].x);
    if (step > 180) {
      // An edge that crosses the 180th meridian extends the box to all longitudes. If it is part of
      // a ring, the ring may enclose a pole, so include the poles too.
      box->Add({-180, points[i].y});
      box->Add({180, points[i].y});
      if (points.front() == points.back()) {
        box->Add({0, 90});
        box->Add({0, -90});
      }
    }
    AddExtremeLatitudes(points[i], points[i + 1], box);
  }
  for (const Geometry& part : geometry.parts) AddGeographicBox(part, box);
}

}  // namespace

double GeodesicDistance(const Ellipsoid& ellipsoid, Point a, Point b) {
  if (a == b) return 0;
  const double sin_a = std::sin(a.y * kDegree), cos_a = std::cos(a.y * kDegree);
  const double sin_b = std::sin(b.y * kDegree), cos_b = std::cos(b.y * kDegree);
  const double cos_d =
      std::clamp(sin_a * sin_b + cos_a * cos_b * std::cos((b.x - a.x) * kDegree), -1.0, 1.0);
  const double d = std::acos(cos_d), sin_d = std::sin(d);
  if (d == 0) return 0;
  const double k = (sin_a - sin_b) * (sin_a - sin_b), l = (sin_a + sin_b) * (sin_a + sin_b);
  const double h = cos_d == 1 ? 0 : (d + 3 * sin_d) / (1 - cos_d);
  const double g = cos_d == -1 ? 0 : (d - 3 * sin_d) / (1 + cos_d);
  return ellipsoid.semi_major * (d - ellipsoid.flattening() / 4 * (h * k + g * l));
}

double SphereDistance(double radius, Point a, Point b) {
  const double half_y = std::sin((b.y - a.y) * kDegree / 2);
  const double half_x = std::sin((b.x - a.x) * kDegree / 2);
  const double haversine =
      half_y * half_y + std::cos(a.y * kDegree) * std::cos(b.y * kDegree) * half_x * half_x;
  return 2 * radius * std::asin(std::min(1.0, std::sqrt(haversine)));
}

double GeodesicDistance(const Ellipsoid& ellipsoid, const Shapes& a, const Shapes& b) {
  const std::vector<Line> a_lines = LinesOf(a), b_lines = LinesOf(b);
  double nearest = std::numeric_limits<double>::infinity();
  for (const Line& x : a_lines) {
    for (const Line& y : b_lines) {
      for (const Point& point : x) nearest = std::min(nearest, DistanceToLine(ellipsoid, point, y));
      for (const Point& point : y) nearest = std::min(nearest, DistanceToLine(ellipsoid, point, x));
    }
  }
  return nearest;
}

double GeodesicAreaOf(const Ellipsoid& ellipsoid, const Polygon& polygon) {
  const AuthalicSphere sphere(ellipsoid);
  double area = 0;
  for (const Line& ring : polygon)
    area += &ring == &polygon.front() ? RingArea(sphere, ring) : -RingArea(sphere, ring);
  return area;
}

Point GeodesicDestination(const Ellipsoid& ellipsoid, Point from, double azimuth, double metres) {
  // Compute the point on a sphere, then scale the angle until the distance on the ellipsoid
  // matches.
  double angle = metres / ellipsoid.semi_major;
  const double latitude = from.y * kDegree;
  Point to = from;
  constexpr int kRounds = 8;
  for (int i = 0; i < kRounds; ++i) {
    const double sine = std::sin(latitude) * std::cos(angle) +
                        std::cos(latitude) * std::sin(angle) * std::cos(azimuth);
    const double step = std::atan2(std::sin(azimuth) * std::sin(angle) * std::cos(latitude),
                                   std::cos(angle) - std::sin(latitude) * sine);
    to = {from.x + step / kDegree, std::asin(std::clamp(sine, -1.0, 1.0)) / kDegree};
    const double reached = GeodesicDistance(ellipsoid, from, to);
    if (reached == 0) break;
    angle *= metres / reached;
  }
  if (to.x > 180) to.x -= 360;
  if (to.x <= -180) to.x += 360;
  return to;
}

Box GeographicBoxOf(const Geometry& geometry) {
  Box box;
  AddGeographicBox(geometry, &box);
  return box;
}

TangentPlane::Vector TangentPlane::DirectionOf(double flattening, Point point) {
  const double longitude = point.x * kDegree, latitude = point.y * kDegree;
  const double squeeze = (1 - flattening) * (1 - flattening);
  return {std::cos(latitude) * std::cos(longitude), std::cos(latitude) * std::sin(longitude),
          squeeze * std::sin(latitude)};
}

std::optional<TangentPlane> TangentPlane::Around(const Ellipsoid& ellipsoid, const Shapes& a,
                                                 const Shapes& b) {
  TangentPlane plane;
  plane.flattening_ = ellipsoid.flattening();
  std::vector<Vector> directions;
  for (const Shapes* shapes : {&a, &b}) {
    for (const Line& line : LinesOf(*shapes)) {
      for (const Point& point : line) directions.push_back(DirectionOf(plane.flattening_, point));
    }
  }
  Vector& center = plane.center_;
  for (const Vector& v : directions) center.x += v.x, center.y += v.y, center.z += v.z;
  const double length = std::sqrt(Dot(center, center));
  if (length == 0) return std::nullopt;
  center = {center.x / length, center.y / length, center.z / length};
  constexpr double kMinCosine = 0.05;  // The cosine of the largest allowed angle from the centre.
  for (const Vector& v : directions) {
    if (Dot(v, center) < kMinCosine * std::sqrt(Dot(v, v))) return std::nullopt;
  }
  const double level = std::hypot(center.x, center.y);
  plane.east_ = level > 0 ? Vector{-center.y / level, center.x / level, 0} : Vector{1, 0, 0};
  const Vector& east = plane.east_;
  plane.north_ = {center.y * east.z - center.z * east.y, center.z * east.x - center.x * east.z,
                  center.x * east.y - center.y * east.x};
  return plane;
}

Point TangentPlane::ProjectPoint(Point point) {
  const Vector v = DirectionOf(flattening_, point);
  const double depth = Dot(v, center_);
  const Point projected{Dot(v, east_) / depth, Dot(v, north_) / depth};
  originals_.emplace(std::pair(projected.x, projected.y), point);
  return projected;
}

Point TangentPlane::UnprojectPoint(Point point) const {
  const auto known = originals_.find({point.x, point.y});
  if (known != originals_.end()) return known->second;
  const double x = center_.x + point.x * east_.x + point.y * north_.x;
  const double y = center_.y + point.x * east_.y + point.y * north_.y;
  const double z = center_.z + point.x * east_.z + point.y * north_.z;
  const double squeeze = (1 - flattening_) * (1 - flattening_);
  return {std::atan2(y, x) / kDegree, std::atan2(z, squeeze * std::hypot(x, y)) / kDegree};
}

Shapes TangentPlane::Project(const Shapes& shapes) {
  Shapes result = MapPoints(shapes, [this](Point point) { return ProjectPoint(point); });
  Orient(&result);
  return result;
}

Shapes TangentPlane::Unproject(const Shapes& shapes) const {
  return MapPoints(shapes, [this](Point point) { return UnprojectPoint(point); });
}

}  // namespace sixfold::geometry
