#include "core/engine/types/json/geojson.h"

#include <cmath>

#include "core/engine/types/error/require_stack.h"

namespace sixfold::geometry {
namespace {

using types::Json;

Json JsonNumber(double value) {
  Json json = Json::Typed(Json::Type::kDouble);
  json.real = value;
  return json;
}

class GeoJsonWriter {
 public:
  GeoJsonWriter(int64_t decimals, bool with_box) : decimals_(decimals), with_box_(with_box) {}

  Json Write(const Geometry& geometry) const {
    RequireStack();
    Json object = Json::Object();
    if (with_box_) AddBox(geometry, &object);
    object.SetMember("type", Json::String(kGeoJsonNames[static_cast<size_t>(geometry.kind)]));
    if (geometry.kind != GeometryKind::kGeometryCollection) {
      object.SetMember("coordinates", Coordinates(geometry));
      return object;
    }
    Json members = Json::Array();
    for (const Geometry& part : geometry.parts) members.items.push_back(Write(part));
    object.SetMember("geometries", std::move(members));
    return object;
  }

 private:
  Json Rounded(double value) const {
    constexpr int64_t kDigitsOfDouble = 17;
    if (decimals_ > kDigitsOfDouble) return JsonNumber(value);
    const double scale = std::pow(10, static_cast<double>(decimals_));
    const double scaled = value * scale;
    return JsonNumber(std::isfinite(scaled) ? std::round(scaled) / scale : value);
  }
  Json Position(Point point) const {
    Json pair = Json::Array();
    pair.items = {Rounded(point.x), Rounded(point.y)};
    return pair;
  }
  Json Coordinates(const Geometry& geometry) const {
    if (geometry.kind == GeometryKind::kPoint) return Position(geometry.points[0]);
    Json array = Json::Array();
    for (const Point& point : geometry.points) array.items.push_back(Position(point));
    for (const Geometry& part : geometry.parts) array.items.push_back(Coordinates(part));
    return array;
  }
  void AddBox(const Geometry& geometry, Json* object) const {
    const Box box = BoxOf(geometry);
    if (box.empty) return;
    Json array = Json::Array();
    array.items = {Rounded(box.min_x), Rounded(box.min_y), Rounded(box.max_x), Rounded(box.max_y)};
    object->SetMember("bbox", std::move(array));
  }

  int64_t decimals_;
  bool with_box_;
};

}  // namespace

Json ToGeoJson(const Geometry& geometry, int64_t decimals, bool with_box) {
  return GeoJsonWriter(decimals, with_box).Write(geometry);
}

}  // namespace sixfold::geometry
