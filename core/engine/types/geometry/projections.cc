#include "core/engine/types/geometry/projections.h"

#include <algorithm>

namespace sixfold::geometry {
namespace {

using Parameter = ProjectionParameter;

constexpr Parameter kLatitude{8801, "latitude_of_origin", "lat_0", false};
constexpr Parameter kLongitude{8802, "central_meridian", "lon_0", false};
constexpr Parameter kScale{8805, "scale_factor", "k_0", false};
constexpr Parameter kEasting{8806, "false_easting", "x_0", true};
constexpr Parameter kNorthing{8807, "false_northing", "y_0", true};
constexpr Parameter kFalseLatitude{8821, "latitude_of_origin", "lat_0", false};
constexpr Parameter kFalseLongitude{8822, "central_meridian", "lon_0", false};
constexpr Parameter kFirstParallel{8823, "standard_parallel_1", "lat_1", false};
constexpr Parameter kSecondParallel{8824, "standard_parallel_2", "lat_2", false};
constexpr Parameter kFalseEasting{8826, "false_easting", "x_0", true};
constexpr Parameter kFalseNorthing{8827, "false_northing", "y_0", true};
constexpr Parameter kCentreLatitude{8811, "latitude_of_center", "lat_0", false};
constexpr Parameter kCentreLongitude{8812, "longitude_of_center", "lonc", false};
constexpr Parameter kAzimuth{8813, "azimuth", "alpha", false};
constexpr Parameter kGridAngle{8814, "rectified_grid_angle", "gamma", false};
constexpr Parameter kLineScale{8815, "scale_factor", "k_0", false};

constexpr Parameter kPlain[] = {kLatitude, kLongitude, kEasting, kNorthing};
constexpr Parameter kScaled[] = {kLatitude, kLongitude, kScale, kEasting, kNorthing};
constexpr Parameter kTwoParallels[] = {kFalseLatitude,  kFalseLongitude, kFirstParallel,
                                       kSecondParallel, kFalseEasting,   kFalseNorthing};
constexpr Parameter kTrueParallel[] = {
    {8823, "standard_parallel_1", "lat_ts", false}, kLongitude, kEasting, kNorthing};
constexpr Parameter kObliqueA[] = {kCentreLatitude, kCentreLongitude, kAzimuth, kGridAngle,
                                   kLineScale,      kEasting,         kNorthing};
constexpr Parameter kObliqueB[] = {kCentreLatitude,
                                   kCentreLongitude,
                                   kAzimuth,
                                   kGridAngle,
                                   kLineScale,
                                   {8816, "false_easting", "x_0", true},
                                   {8817, "false_northing", "y_0", true}};
constexpr Parameter kKrovak[] = {kCentreLatitude,
                                 {8833, "longitude_of_center", "lon_0", false},
                                 {1036, "azimuth", "alpha", false},
                                 {8818, "pseudo_standard_parallel_1", "lat_1", false},
                                 {8819, "scale_factor", "k", false},
                                 kEasting,
                                 kNorthing};

constexpr ProjectionMethod kMethods[] = {
    {kPseudoMercator, "merc", kPlain},  // Popular Visualisation Pseudo Mercator
    {1041, "krovak", kKrovak},          // Krovak (North Orientated)
    {9801, "lcc", kScaled},             // Lambert Conic Conformal (1SP)
    {9802, "lcc", kTwoParallels},       // Lambert Conic Conformal (2SP)
    {9804, "merc", kScaled},            // Mercator (variant A)
    {9805, "merc", kTrueParallel},      // Mercator (variant B)
    {9806, "cass", kPlain},             // Cassini-Soldner
    {9807, "etmerc", kScaled},          // Transverse Mercator
    {9809, "sterea", kScaled},          // Oblique Stereographic
    {9812, "", kObliqueA},              // Hotine Oblique Mercator (variant A)
    {9815, "omerc", kObliqueB},         // Hotine Oblique Mercator (variant B)
    {9818, "poly", kPlain},             // American Polyconic
    {9819, "", kKrovak},                // Krovak
    {9820, "laea", kPlain},             // Lambert Azimuthal Equal Area
    {9822, "aea", kTwoParallels},       // Albers Equal Area
    {9835, "cea", kTrueParallel},       // Lambert Cylindrical Equal Area
};

}  // namespace

bool ProjectionMethod::HasParameter(uint32_t parameter) const {
  return std::any_of(required_parameters.begin(), required_parameters.end(),
                     [parameter](const Parameter& known) { return known.code == parameter; });
}

const ProjectionMethod* FindProjectionMethod(uint32_t code) {
  const auto* const found =
      std::find_if(std::begin(kMethods), std::end(kMethods),
                   [code](const ProjectionMethod& method) { return method.code == code; });
  return found != std::end(kMethods) ? found : nullptr;
}

}  // namespace sixfold::geometry
