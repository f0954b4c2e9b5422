#include "core/engine/types/geometry/reference_systems.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/engine/types/geometry/projections.h"
#include "core/engine/types/geometry/system_definition.h"
#include "core/engine/types/names.h"

namespace sixfold::geometry {
namespace {

struct Spheroid {
  const char* name;
  double semi_major, inverse_flattening;
  uint32_t epsg;
};

constexpr Spheroid kWgs84{"WGS 84", 6378137, 298.257223563, 7030};
constexpr Spheroid kGrs80{"GRS 1980", 6378137, 298.257222101, 7019};
constexpr Spheroid kClarke1866{"Clarke 1866", 6378206.4, 294.9786982138982, 7008};
constexpr Spheroid kInternational{"International 1924", 6378388, 297, 7022};
constexpr Spheroid kAiry{"Airy 1830", 6377563.396, 299.3249646, 7001};
constexpr Spheroid kBessel{"Bessel 1841", 6377397.155, 299.1528128, 7004};
constexpr Spheroid kKrassowsky{"Krassowsky 1940", 6378245, 298.3, 7024};

struct Geographic {
  uint32_t srid;
  const char* name;
  const Spheroid* spheroid;
  const char* datum;
  uint32_t datum_epsg;
  const char* to_wgs84;  // Empty if the datum is WGS 84 itself.
};

constexpr Geographic kGeographic[] = {
    {4230, "ED50", &kInternational, "European Datum 1950", 6230,
     "-157.89,-17.16,-78.41,2.118,2.697,-1.434,-5.38"},
    {4258, "ETRS89", &kGrs80, "European Terrestrial Reference System 1989", 6258, "0,0,0,0,0,0,0"},
    {4267, "NAD27", &kClarke1866, "North American Datum 1927", 6267,
     "-32.3841359,180.4090461,120.8442577,-2.1545854,-0.1498782,0.5742915,8.1049164"},
    {4269, "NAD83", &kGrs80, "North American Datum 1983", 6269, "1,1,-1,0,0,0,0"},
    {4277, "OSGB 1936", &kAiry, "OSGB 1936", 6277,
     "446.448,-125.157,542.06,0.15,0.247,0.842,-20.489"},
    {4283, "GDA94", &kGrs80, "Geocentric Datum of Australia 1994", 6283, "0,0,0,0,0,0,0"},
    {4284, "Pulkovo 1942", &kKrassowsky, "Pulkovo 1942", 6284, "25,-141,-78.5,0,0.35,0.736,0"},
    {4314, "DHDN", &kBessel, "Deutsches Hauptdreiecksnetz", 6314,
     "598.1,73.7,418.2,0.202,0.045,-2.455,6.7"},
    {4326, "WGS 84", &kWgs84, "World Geodetic System 1984", 6326, ""},
    {4674, "SIRGAS 2000", &kGrs80, "Sistema de Referencia Geocentrico para las AmericaS 2000", 6674,
     "0,0,0,0,0,0,0"},
};

std::string Authority(uint32_t epsg) { return fmt::format("AUTHORITY[\"EPSG\",\"{}\"]", epsg); }

std::string DefinitionOf(const Geographic& row) {
  const std::string shift = *row.to_wgs84 == 0 ? "" : fmt::format("TOWGS84[{}],", row.to_wgs84);
  return fmt::format(
      "GEOGCS[\"{}\",DATUM[\"{}\",SPHEROID[\"{}\",{},{},{}],{}{}],PRIMEM[\"Greenwich\",0,{}],"
      "UNIT[\"degree\",0.017453292519943278,{}],AXIS[\"Lat\",NORTH],AXIS[\"Lon\",EAST],{}]",
      row.name, row.datum, row.spheroid->name, row.spheroid->semi_major,
      row.spheroid->inverse_flattening, Authority(row.spheroid->epsg), shift,
      Authority(row.datum_epsg), Authority(8901), Authority(9122), Authority(row.srid));
}

ReferenceSystem MakeEpsgSystem(uint32_t srid, std::string name, std::string definition) {
  ReferenceSystem system;
  system.srid = srid;
  system.name = std::move(name);
  system.organization = "EPSG";
  system.organization_srid = srid;
  system.definition = std::move(definition);
  ParseSystemDefinition(&system);
  return system;
}

/// The parameters of a built-in Mercator projection, in degrees and metres.
struct Mercator {
  uint32_t base;  // The SRID of the underlying geographic system.
  double latitude_origin = 0, longitude_origin = 0, scale = 1, false_easting = 0,
         false_northing = 0;
  const char* axes = "AXIS[\"E\",EAST],AXIS[\"N\",NORTH]";
};

std::string ParameterText(std::string_view name, double value, uint32_t epsg) {
  return fmt::format("PARAMETER[\"{}\",{},{}],", name, value, Authority(epsg));
}

ReferenceSystem MakeProjectedSystem(uint32_t srid, std::string name, const Mercator& mercator,
                                    bool pseudo = false) {
  const Geographic& base =
      *std::find_if(std::begin(kGeographic), std::end(kGeographic),
                    [&](const Geographic& geographic) { return geographic.srid == mercator.base; });
  std::string text =
      fmt::format("PROJCS[\"{}\",{},PROJECTION[\"{}\",{}],", name, DefinitionOf(base),
                  pseudo ? "Popular Visualisation Pseudo Mercator" : "Transverse Mercator",
                  Authority(pseudo ? kPseudoMercator : 9807));
  text += ParameterText("Latitude of natural origin", mercator.latitude_origin, 8801);
  text += ParameterText("Longitude of natural origin", mercator.longitude_origin, 8802);
  if (!pseudo) text += ParameterText("Scale factor at natural origin", mercator.scale, 8805);
  text += ParameterText("False easting", mercator.false_easting, 8806);
  text += ParameterText("False northing", mercator.false_northing, 8807);
  text +=
      fmt::format("UNIT[\"metre\",1,{}],{},{}]", Authority(9001), mercator.axes, Authority(srid));
  return MakeEpsgSystem(srid, std::move(name), std::move(text));
}

/// Returns the system of a Universal Transverse Mercator zone. `zone` is between 1 and 60.
ReferenceSystem UtmZone(uint32_t srid, uint32_t base, const char* prefix, int zone, bool south) {
  return MakeProjectedSystem(srid,
                             fmt::format("{} / UTM zone {}{}", prefix, zone, south ? 'S' : 'N'),
                             {.base = base,
                              .longitude_origin = zone * 6.0 - 183,
                              .scale = 0.9996,
                              .false_easting = 500000,
                              .false_northing = south ? 10000000.0 : 0});
}

std::vector<ReferenceSystem> AllSystems() {
  std::vector<ReferenceSystem> all(1);  // The first element is SRID 0.
  for (const Geographic& row : kGeographic)
    all.push_back(MakeEpsgSystem(row.srid, row.name, DefinitionOf(row)));
  all.push_back(MakeProjectedSystem(3857, "WGS 84 / Pseudo-Mercator",
                                    {.base = 4326, .axes = "AXIS[\"X\",EAST],AXIS[\"Y\",NORTH]"},
                                    /*pseudo=*/true));
  for (int zone = 1; zone <= 60; ++zone) {
    all.push_back(UtmZone(32600 + zone, 4326, "WGS 84", zone, false));
    all.push_back(UtmZone(32700 + zone, 4326, "WGS 84", zone, true));
  }
  for (int zone = 28; zone <= 38; ++zone)
    all.push_back(UtmZone(25800 + zone, 4258, "ETRS89", zone, false));
  for (int zone = 1; zone <= 23; ++zone)
    all.push_back(UtmZone(26900 + zone, 4269, "NAD83", zone, false));
  all.push_back(MakeProjectedSystem(27700, "OSGB 1936 / British National Grid",
                                    {.base = 4277,
                                     .latitude_origin = 49,
                                     .longitude_origin = -2,
                                     .scale = 0.9996012717,
                                     .false_easting = 400000,
                                     .false_northing = -100000}));
  for (int zone = 2; zone <= 5; ++zone) {
    all.push_back(MakeProjectedSystem(31464 + zone,
                                      fmt::format("DHDN / 3-degree Gauss-Kruger zone {}", zone),
                                      {.base = 4314,
                                       .longitude_origin = zone * 3.0,
                                       .false_easting = zone * 1000000.0 + 500000,
                                       .axes = "AXIS[\"X\",NORTH],AXIS[\"Y\",EAST]"}));
  }
  std::sort(all.begin(), all.end(),
            [](const ReferenceSystem& a, const ReferenceSystem& b) { return a.srid < b.srid; });
  return all;
}

const std::vector<ReferenceSystem>& Table() {
  static const std::vector<ReferenceSystem> table = AllSystems();
  return table;
}

constexpr LengthUnit kLengthUnits[] = {{"metre", 1},
                                       {"millimetre", 0.001},
                                       {"centimetre", 0.01},
                                       {"kilometre", 1000},
                                       {"foot", 0.3048},
                                       {"US survey foot", 0.30480060960121924},
                                       {"yard", 0.9144},
                                       {"fathom", 1.8288},
                                       {"nautical mile", 1852},
                                       {"Statute mile", 1609.344},
                                       {"US survey mile", 1609.3472186944375},
                                       {"German legal metre", 1.0000135965},
                                       {"link", 0.201168},
                                       {"chain", 20.1168}};

}  // namespace

double Projection::Get(uint32_t parameter) const {
  const auto found = std::find_if(parameters.begin(), parameters.end(),
                                  [=](const auto& given) { return given.first == parameter; });
  return found != parameters.end() ? found->second : 0;
}

const ReferenceSystem* FindBuiltinSystem(uint32_t srid) {
  const std::vector<ReferenceSystem>& table = Table();
  const auto found = std::lower_bound(
      table.begin(), table.end(), srid,
      [](const ReferenceSystem& system, uint32_t wanted) { return system.srid < wanted; });
  return found != table.end() && found->srid == srid ? &*found : nullptr;
}

std::span<const ReferenceSystem> BuiltinSystems() { return Table(); }

std::span<const LengthUnit> LengthUnits() { return kLengthUnits; }

double MetresOf(std::string_view unit) {
  for (const LengthUnit& known : kLengthUnits) {
    if (EqualNames(known.name, unit)) return known.metres;
  }
  return 0;
}

}  // namespace sixfold::geometry
