// Geodesic computations on an ellipsoid. X is the longitude and Y the latitude, both in degrees.
//
// Edges are geodesics (shortest paths). Lengths are computed with the Andoyer-Lambert formula, and
// areas on the authalic sphere, which has the same surface area as the ellipsoid. Spatial relations
// and set operations are computed in the plane after a gnomonic projection from the centre of the
// ellipsoid. That projection maps a geodesic to a straight line, to within centimetres over
// hundreds of kilometres.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "core/engine/types/geometry/reference_systems.h"
#include "core/engine/types/geometry/shapes.h"

namespace sixfold::geometry {

/// Returns the distance between two points on the ellipsoid, in metres.
double GeodesicDistance(const Ellipsoid& ellipsoid, Point a, Point b);
/// Returns the distance between two points on a sphere, in the unit of `radius`. Uses the haversine
/// formula.
double SphereDistance(double radius, Point a, Point b);
/// Returns the distance in metres between the nearest points of `a` and `b`, which must not
/// intersect.
double GeodesicDistance(const Ellipsoid& ellipsoid, const Shapes& a, const Shapes& b);
/// Returns the area of `polygon` without its holes, in square metres.
double GeodesicAreaOf(const Ellipsoid& ellipsoid, const Polygon& polygon);
/// Returns the point reached by travelling `metres` from `from`. `azimuth` is the initial
/// direction, in radians clockwise from north.
Point GeodesicDestination(const Ellipsoid& ellipsoid, Point from, double azimuth, double metres);

/// Returns the longitude and latitude bounds of `geometry`, including the parts of edges that curve
/// beyond their end points.
Box GeographicBoxOf(const Geometry& geometry);

/// A gnomonic projection onto the plane that is tangent to the ellipsoid at the centre of a set of
/// shapes.
class TangentPlane {
 public:
  /// Returns the plane at the centre of `a` and `b`. Returns nullopt if they have no points, or
  /// span nearly a hemisphere or more.
  static std::optional<TangentPlane> Around(const Ellipsoid& ellipsoid, const Shapes& a,
                                            const Shapes& b);
  /// Projects geographic shapes onto the plane.
  Shapes Project(const Shapes& shapes);
  /// Converts shapes in the plane back to geographic coordinates. Points produced by Project() are
  /// restored exactly.
  Shapes Unproject(const Shapes& shapes) const;

 private:
  struct Vector {
    double x = 0, y = 0, z = 0;
  };
  /// Returns a vector that points from the centre of the ellipsoid to `point`.
  static Vector DirectionOf(double flattening, Point point);
  static double Dot(const Vector& a, const Vector& b) { return a.x * b.x + a.y * b.y + a.z * b.z; }
  Point ProjectPoint(Point point);
  Point UnprojectPoint(Point point) const;

  double flattening_ = 0;
  Vector center_, east_, north_;
  /// Maps each projected point to its original.
  std::map<std::pair<double, double>, Point> originals_;
};

}  // namespace sixfold::geometry
