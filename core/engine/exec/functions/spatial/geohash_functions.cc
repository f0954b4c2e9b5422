// Implements the geohash functions. A geohash bisects the longitude and latitude ranges
// alternately, and encodes five bisections per character.
#include <algorithm>
#include <cctype>
#include <cmath>

#include "core/engine/exec/functions/spatial/spatial_arguments.h"
#include "core/engine/exec/functions/spatial/spatial_tables.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/format.h"

namespace sixfold::exec::spatial {
namespace {

using types::Value;

constexpr std::string_view kDigits = "0123456789bcdefghjkmnpqrstuvwxyz";
constexpr int kBitsPerDigit = 5;
constexpr int64_t kLengthMax = 100;

struct Span {
  double low, high;
  double middle() const { return (low + high) / 2; }
  void Halve(bool upper) { (upper ? low : high) = middle(); }
};

struct Area {
  Span longitude{-180, 180};
  Span latitude{-90, 90};
};

std::string Encode(Point point, int64_t length) {
  Area area;
  std::string hash;
  bool is_longitude = true;
  while (static_cast<int64_t>(hash.size()) < length) {
    int digit = 0;
    for (int i = 0; i < kBitsPerDigit; ++i) {
      Span& span = is_longitude ? area.longitude : area.latitude;
      const bool upper = (is_longitude ? point.x : point.y) >= span.middle();
      span.Halve(upper);
      digit = digit << 1 | (upper ? 1 : 0);
      is_longitude = !is_longitude;
    }
    hash.push_back(kDigits[digit]);
    if (area.longitude.middle() == point.x && area.latitude.middle() == point.y) break;
  }
  return hash;
}

bool Decode(std::string_view hash, Area* area) {
  bool is_longitude = true;
  for (const char c : hash) {
    const size_t digit = kDigits.find(c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c);
    if (digit == std::string_view::npos) return false;
    for (int i = kBitsPerDigit - 1; i >= 0; --i) {
      (is_longitude ? area->longitude : area->latitude).Halve((digit >> i & 1) != 0);
      is_longitude = !is_longitude;
    }
  }
  return !hash.empty();
}

/// Returns the number within `span` that has the fewest decimal places.
double ShortestDecimalIn(const Span& span) {
  double scale = 1;
  constexpr int kDecimalsMax = 17;
  for (int i = 0; i < kDecimalsMax; ++i, scale *= 10) {
    const double rounded = std::round(span.middle() * scale) / scale;
    if (rounded >= span.low && rounded <= span.high) return rounded == 0 ? 0 : rounded;
  }
  return span.middle();
}

void BindHash(FunctionCall& call, BindContext& context) {
  BindPlainText(call, context, kLengthMax);
}

Value EvalGeohash(const FunctionCall& call, EvalContext& context) {
  Point point;
  const bool from_numbers = call.args().size() == 3;
  if (from_numbers) {
    if (!DoubleArg(call, 0, context, &point.x) || !DoubleArg(call, 1, context, &point.y))
      return Value::Null();
  } else {
    SpatialValue value;
    if (!AnySpatialArg(call, 0, context, &value)) return Value::Null();
    if (value.geometry.kind != GeometryKind::kPoint)
      throw MakeError(ErrorCode::kIncorrectType, "point", call.def().name);
    if (value.srid != 0 && value.srid != 4326)
      throw MakeError(ErrorCode::kOnlyImplementedForSrid0And4326, call.def().name);
    point = value.geometry.points[0];
  }
  int64_t length;
  if (!IntArg(call, from_numbers ? 2 : 1, context, &length)) return Value::Null();
  const auto refuse = [&](std::string_view what) {
    throw MakeError(ErrorCode::kDataOutOfRange, what, call.def().name);
  };
  if (length < 1 || length > kLengthMax) refuse("max geohash length");
  if (!(point.x >= -180 && point.x <= 180)) refuse("longitude");
  if (!(point.y >= -90 && point.y <= 90)) refuse("latitude");
  return TextResult(context, Encode(point, length));
}

/// Returns the function name for error messages. MySQL uses upper case for the functions that
/// return a number.
std::string NameInErrors(const FunctionCall& call) {
  std::string name(call.def().name);
  if (call.type().id == types::TypeId::kDouble) {
    for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  return name;
}

void RequireText(const FunctionCall& call) {
  const types::DataType& type = call.arg(0).type();
  const bool is_text = type.IsString() && type.collation != nullptr && !type.collation->IsBinary();
  if (!is_text && type.id != types::TypeId::kNull && type.id != types::TypeId::kGeometry)
    throw MakeError(ErrorCode::kIncorrectType, "geohash", NameInErrors(call));
}

/// Decodes the geohash in argument 0. Returns false if it is NULL.
bool AreaArg(const FunctionCall& call, EvalContext& context, Area* out) {
  std::string_view hash;
  if (!BytesArg(call, 0, context, &hash)) return false;
  if (!Decode(hash, out))
    throw MakeError(ErrorCode::kWrongValueForType, "geohash", hash, NameInErrors(call));
  return true;
}

void BindCoordinate(FunctionCall& call, BindContext&) {
  BindDouble(call);
  RequireText(call);
}

void BindPoint(FunctionCall& call, BindContext& context) {
  BindSpatial<GeometryKind::kPoint>(call, context);
  RequireText(call);
}

Value EvalLatFromGeohash(const FunctionCall& call, EvalContext& context) {
  Area area;
  return AreaArg(call, context, &area) ? Value::Double(ShortestDecimalIn(area.latitude))
                                       : Value::Null();
}

Value EvalLongFromGeohash(const FunctionCall& call, EvalContext& context) {
  Area area;
  return AreaArg(call, context, &area) ? Value::Double(ShortestDecimalIn(area.longitude))
                                       : Value::Null();
}

Value EvalPointFromGeohash(const FunctionCall& call, EvalContext& context) {
  Area area;
  uint32_t srid;
  if (!AreaArg(call, context, &area) || !SridArg(call, 1, context, &srid)) return Value::Null();
  RequireSystem(context, srid);
  return SpatialResult(
      context, Geometry::Of({ShortestDecimalIn(area.longitude), ShortestDecimalIn(area.latitude)}),
      srid);
}

constexpr FunctionDef kGeohashTable[] = {
    {"st_geohash", 2, 3, BindHash, EvalGeohash},
    {"st_latfromgeohash", 1, 1, BindCoordinate, EvalLatFromGeohash},
    {"st_longfromgeohash", 1, 1, BindCoordinate, EvalLongFromGeohash},
    {"st_pointfromgeohash", 2, 2, BindPoint, EvalPointFromGeohash},
};

}  // namespace

FunctionTable GeohashFunctions() { return kGeohashTable; }

}  // namespace sixfold::exec::spatial
