// Uses the projections and datum shifts that Boost.Geometry took over from PROJ, as MySQL does.
#include "core/engine/types/geometry/transform.h"

#include <fmt/format.h>

#include <boost/geometry/geometries/point.hpp>
#include <boost/geometry/geometries/point_xy.hpp>
#include <boost/geometry/srs/projection.hpp>
#include <boost/geometry/srs/transformation.hpp>
#include <cmath>
#include <numbers>
#include <string>

#include "core/engine/types/geometry/projections.h"

namespace sixfold::geometry {
namespace {

namespace bg = boost::geometry;

using Degrees = bg::model::point<double, 2, bg::cs::geographic<bg::degree>>;
using Metres = bg::model::d2::point_xy<double>;

constexpr double kRadian = std::numbers::pi / 180;

std::string ShapeText(const ReferenceSystem& system) {
  const Ellipsoid& ellipsoid = system.ellipsoid;
  return fmt::format(" +a={} +b={} +no_defs", ellipsoid.semi_major, ellipsoid.semi_minor());
}

std::string DatumText(const ReferenceSystem& system) {
  return fmt::format("+proj=longlat +towgs84={}{}", fmt::join(*system.to_wgs84, ","),
                     ShapeText(system));
}

std::string ProjectionText(const ReferenceSystem& system) {
  const ProjectionMethod& method = *FindProjectionMethod(system.projection->method);
  std::string text = fmt::format("+proj={} +to_meter={}", method.proj, system.metres);
  for (const ProjectionParameter& parameter : method.parameters()) {
    const double value = system.projection->Get(parameter.code);
    text +=
        fmt::format(" +{}={}", parameter.key, parameter.is_length ? value * system.metres : value);
  }
  // With a single standard parallel, that parallel is the latitude of origin.
  constexpr uint32_t kConicWithOneParallel = 9801;
  if (method.code == kConicWithOneParallel)
    text += fmt::format(" +lat_1={}", system.projection->Get(8801));
  return text + ShapeText(system);
}

/// Converts points between a projected system and its underlying geographic system. For a
/// geographic system, it leaves points unchanged.
class Projector {
 public:
  explicit Projector(const ReferenceSystem& system) : system_(system) {
    if (!system.is_geographic() && !IsPseudo())
      projection_.emplace(bg::srs::proj4(ProjectionText(system)));
  }

  bool ToDegrees(Point* point) const {
    if (system_.is_geographic()) return true;
    if (IsPseudo()) {
      const Point metres{(point->x - Easting()) * system_.metres,
                         (point->y - Northing()) * system_.metres};
      *point = {metres.x / Radius() / kRadian + Longitude(),
                std::atan(std::sinh(metres.y / Radius())) / kRadian};
      return true;
    }
    Degrees degrees;
    if (!projection_->inverse(Metres(point->x, point->y), degrees)) return false;
    *point = {bg::get<0>(degrees), bg::get<1>(degrees)};
    return true;
  }

  bool FromDegrees(Point* point) const {
    if (system_.is_geographic()) return true;
    if (IsPseudo()) {
      if (std::abs(point->y) >= 90) return false;
      *point = {(point->x - Longitude()) * kRadian * Radius() / system_.metres + Easting(),
                std::asinh(std::tan(point->y * kRadian)) * Radius() / system_.metres + Northing()};
      return true;
    }
    Metres metres;
    if (!projection_->forward(Degrees(point->x, point->y), metres)) return false;
    *point = {metres.x(), metres.y()};
    return true;
  }

 private:
  /// Returns true for Pseudo-Mercator, which applies the spherical formulas directly to ellipsoidal
  /// latitudes.
  bool IsPseudo() const { return system_.projection->method == kPseudoMercator; }
  double Radius() const { return system_.ellipsoid.semi_major; }
  double Longitude() const { return system_.projection->Get(8802); }
  double Easting() const { return system_.projection->Get(8806); }
  double Northing() const { return system_.projection->Get(8807); }

  const ReferenceSystem& system_;
  std::optional<bg::srs::projection<>> projection_;
};

}  // namespace

bool CanProject(const ReferenceSystem& system) {
  if (system.is_geographic()) return true;
  if (!system.projection) return false;
  const ProjectionMethod* method = FindProjectionMethod(system.projection->method);
  return method != nullptr && *method->proj != 0;
}

bool Transform(const ReferenceSystem& from, const ReferenceSystem& to, Geometry* geometry) {
  bool all = true;
  try {
    const Projector source(from), target(to);
    const bg::srs::transformation<> shift{bg::srs::proj4(DatumText(from)),
                                          bg::srs::proj4(DatumText(to))};
    ForEachPoint(geometry, [&](Point& point) {
      all = all && source.ToDegrees(&point);
      Degrees shifted;
      all = all && shift.forward(Degrees(point.x, point.y), shifted);
      point = {bg::get<0>(shifted), bg::get<1>(shifted)};
      all = all && target.FromDegrees(&point) && std::isfinite(point.x) && std::isfinite(point.y);
    });
  } catch (const bg::projection_exception&) {  // The projection parameters are invalid.
    return false;
  }
  return all;
}

}  // namespace sixfold::geometry
