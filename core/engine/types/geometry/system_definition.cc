#include "core/engine/types/geometry/system_definition.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/projections.h"
#include "core/engine/types/names.h"

namespace sixfold::geometry {
namespace {

using std::string_view;

constexpr string_view kSpaces = " \t\r\n";
constexpr uint32_t kWgs84Srid = 4326;

enum class Direction : uint8_t { kNorth, kSouth, kEast, kWest, kOther };
constexpr string_view kDirections[] = {"NORTH", "SOUTH", "EAST", "WEST", "OTHER"};

bool IsNorthSouth(Direction direction) { return direction <= Direction::kSouth; }
bool IsEastWest(Direction direction) {
  return direction == Direction::kEast || direction == Direction::kWest;
}

/// Reads the elements of a definition in order. Its methods throw ER_SRS_PARSE_ERROR (3517) if a
/// required element is missing.
class DefinitionReader {
 public:
  DefinitionReader(string_view text, uint32_t srid) : rest_(text), srid_(srid) {}

  [[noreturn]] void Fail() const { throw MakeError(ErrorCode::kSrsParseError, srid_); }

  /// Consumes `keyword` and the following '[' or '('. Returns false if they are not next.
  bool Accept(string_view keyword) {
    const string_view before = rest_;
    if (EqualNames(Word(), keyword)) {
      if (AcceptMark('[')) return closing_ += ']', true;
      if (AcceptMark('(')) return closing_ += ')', true;
    }
    rest_ = before;
    return false;
  }
  void Open(string_view keyword) {
    if (!Accept(keyword)) Fail();
  }
  /// Consumes a comma, `keyword` and the opening bracket.
  void OpenNext(string_view keyword) {
    Comma();
    Open(keyword);
  }
  bool AcceptNext(string_view keyword) {
    const string_view before = rest_;
    if (AcceptMark(',') && Accept(keyword)) return true;
    rest_ = before;
    return false;
  }
  void Comma() {
    if (!AcceptMark(',')) Fail();
  }
  void Close() {
    if (closing_.empty() || !AcceptMark(closing_.back())) Fail();
    closing_.pop_back();
  }
  void End() {
    SkipSpaces();
    if (!rest_.empty()) Fail();
  }

  string_view Text() {
    if (!AcceptMark('"')) Fail();
    const size_t end = rest_.find('"');
    if (end == string_view::npos || end == 0) Fail();
    const string_view text = rest_.substr(0, end);
    rest_.remove_prefix(end + 1);
    return text;
  }
  double Number() {
    SkipSpaces();
    if (rest_.starts_with('+')) rest_.remove_prefix(1);
    double number = 0;
    const auto read = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    if (read.ec != std::errc() || !std::isfinite(number)) Fail();
    rest_.remove_prefix(static_cast<size_t>(read.ptr - rest_.data()));
    return number;
  }
  double NextNumber() {
    Comma();
    return Number();
  }
  string_view Word() {
    SkipSpaces();
    size_t size = 0;
    while (size < rest_.size() && std::isalnum(static_cast<unsigned char>(rest_[size]))) size++;
    const string_view word = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return word;
  }

  /// Reads an optional clause `, AUTHORITY["EPSG", "code"]` and returns the code. Returns 0 if the
  /// clause is absent or names another organization.
  uint32_t Authority() {
    if (!AcceptNext("AUTHORITY")) return 0;
    const string_view organization = Text();
    Comma();
    const string_view code = Text();
    Close();
    uint32_t number = 0;
    std::from_chars(code.data(), code.data() + code.size(), number);
    return EqualNames(organization, "EPSG") ? number : 0;
  }

 private:
  void SkipSpaces() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(kSpaces), rest_.size()));
  }
  bool AcceptMark(char mark) {
    SkipSpaces();
    if (!rest_.starts_with(mark)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  string_view rest_;
  uint32_t srid_;
  std::string closing_;  // The closing brackets of the open elements, innermost last.
};

/// Reads `, KEYWORD["name", number, AUTHORITY[...]]` and returns the number.
double ReadQuantity(DefinitionReader& in, string_view keyword) {
  in.OpenNext(keyword);
  in.Text();
  const double number = in.NextNumber();
  in.Authority();
  in.Close();
  return number;
}

Direction ReadAxis(DefinitionReader& in) {
  in.Text();
  in.Comma();
  const string_view word = in.Word();
  in.Close();
  const auto* const found =
      std::find_if(std::begin(kDirections), std::end(kDirections),
                   [word](string_view direction) { return EqualNames(direction, word); });
  if (found == std::end(kDirections)) in.Fail();
  return static_cast<Direction>(found - std::begin(kDirections));
}

struct GeographicPart {
  Ellipsoid ellipsoid;
  std::optional<DatumShift> to_wgs84;
  double prime_meridian = 0, unit = 0;
  Direction axes[2] = {};
};

GeographicPart ReadGeographic(DefinitionReader& in) {
  GeographicPart part;
  in.Text();
  in.OpenNext("DATUM");
  in.Text();
  in.OpenNext("SPHEROID");
  in.Text();
  part.ellipsoid.semi_major = in.NextNumber();
  part.ellipsoid.inverse_flattening = in.NextNumber();
  in.Authority();
  in.Close();
  if (in.AcceptNext("TOWGS84")) {
    part.to_wgs84.emplace();
    for (double& number : *part.to_wgs84) {
      if (&number != part.to_wgs84->data()) in.Comma();
      number = in.Number();
    }
    in.Close();
  }
  in.Authority();
  in.Close();
  part.prime_meridian = ReadQuantity(in, "PRIMEM");
  part.unit = ReadQuantity(in, "UNIT");
  for (Direction& axis : part.axes) {
    in.OpenNext("AXIS");
    axis = ReadAxis(in);
  }
  if (in.Authority() == kWgs84Srid && !part.to_wgs84) part.to_wgs84.emplace();
  in.Close();
  return part;
}

void CheckGeographic(const GeographicPart& part, uint32_t srid) {
  const auto [first, second] = part.axes;
  if (!(IsNorthSouth(first) && IsEastWest(second)) && !(IsEastWest(first) && IsNorthSouth(second)))
    throw MakeError(ErrorCode::kSrsGeogcsInvalidAxes, srid, kDirections[static_cast<int>(first)],
                    kDirections[static_cast<int>(second)]);
  if (part.ellipsoid.semi_major <= 0) throw MakeError(ErrorCode::kSrsInvalidSemiMajorAxis);
  if (part.ellipsoid.inverse_flattening != 0 && part.ellipsoid.inverse_flattening <= 1)
    throw MakeError(ErrorCode::kSrsInvalidInverseFlattening);
  if (part.unit <= 0) throw MakeError(ErrorCode::kSrsInvalidAngularUnit);
  constexpr double kDegree = 0.0174532925199433;
  const double meridian = part.prime_meridian * part.unit / kDegree;
  constexpr double kRounding = 1e-9;
  if (meridian <= -180 - kRounding || meridian > 180 + kRounding)
    throw MakeError(ErrorCode::kSrsInvalidPrimeMeridian);
  const auto reversed = [](Direction axis) {
    return axis == Direction::kSouth || axis == Direction::kWest;
  };
  if (std::abs(part.unit - kDegree) > 1e-12 || meridian != 0 || reversed(first) || reversed(second))
    throw MakeError(ErrorCode::kNotSupportedYet,
                    "a reference system that is not in degrees north and east of Greenwich");
}

Projection ReadProjection(DefinitionReader& in, uint32_t srid) {
  Projection projection;
  in.OpenNext("PROJECTION");
  in.Text();
  projection.method = in.Authority();
  in.Close();
  const ProjectionMethod* method = FindProjectionMethod(projection.method);
  while (in.AcceptNext("PARAMETER")) {
    const string_view name = in.Text();
    const double number = in.NextNumber();
    const uint32_t code = in.Authority();
    in.Close();
    if (method != nullptr && !method->HasParameter(code))
      throw MakeError(ErrorCode::kSrsUnusedProjParameterPresent, srid, name);
    projection.parameters.emplace_back(code, number);
  }
  if (method == nullptr) return projection;
  for (const ProjectionParameter& wanted : method->parameters()) {
    const auto is_wanted = [&wanted](const auto& given) { return given.first == wanted.code; };
    if (std::none_of(projection.parameters.begin(), projection.parameters.end(), is_wanted))
      throw MakeError(ErrorCode::kSrsProjParameterMissing, srid, wanted.name, wanted.code);
  }
  return projection;
}

}  // namespace

void ParseSystemDefinition(ReferenceSystem* system) {
  DefinitionReader in(system->definition, system->srid);
  system->geographic = in.Accept("GEOGCS");
  if (!system->geographic) {
    in.Open("PROJCS");
    in.Text();
    in.OpenNext("GEOGCS");
  }
  const GeographicPart part = ReadGeographic(in);
  if (!system->geographic) {
    system->projection = ReadProjection(in, system->srid);
    system->metres = ReadQuantity(in, "UNIT");
    if (in.AcceptNext("AXIS")) {
      ReadAxis(in);
      in.OpenNext("AXIS");
      ReadAxis(in);
    }
    in.Authority();
    in.Close();
  }
  in.End();
  CheckGeographic(part, system->srid);
  system->ellipsoid = part.ellipsoid;
  system->to_wgs84 = part.to_wgs84;
  system->latitude_first = system->geographic && IsNorthSouth(part.axes[0]);
}

}  // namespace sixfold::geometry
