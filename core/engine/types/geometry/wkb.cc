#include "core/engine/types/geometry/wkb.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "core/base/bytes.h"
#include "core/engine/types/error/require_stack.h"

namespace sixfold::geometry {
namespace {

constexpr size_t kSridBytes = 4;
constexpr size_t kHeaderBytes = 5;
constexpr size_t kPointBytes = 16;
constexpr size_t kLineMin = 2;
constexpr size_t kRingMin = 4;

class WkbReader {
 public:
  explicit WkbReader(std::string_view bytes) : in_(bytes) {}
  bool AtEnd() const { return in_.ok() && in_.empty(); }

  bool Read(Geometry* out) {
    RequireStack();
    const auto order = in_.Fixed<uint8_t>();
    if (!in_.ok() || order > 1) return false;
    const bool outer_swaps = swaps_;
    swaps_ = order == 0;
    const uint32_t kind = Number();
    const bool ok = kind >= 1 && kind <= 7 && ReadBody(static_cast<GeometryKind>(kind), out);
    swaps_ = outer_swaps;
    return ok && in_.ok();
  }

 private:
  uint32_t Number() {
    const auto raw = in_.Fixed<uint32_t>();
    return swaps_ ? std::byteswap(raw) : raw;
  }
  double Coordinate() {
    const auto raw = in_.Fixed<uint64_t>();
    return std::bit_cast<double>(swaps_ ? std::byteswap(raw) : raw);
  }
  /// Reads an element count. Returns false if the remaining input is too short for that many
  /// elements of at least `bytes_each` bytes.
  bool Count(size_t bytes_each, uint32_t* count) {
    *count = Number();
    return in_.ok() && *count <= in_.remaining() / bytes_each;
  }

  bool ReadPoints(uint32_t count, std::vector<Point>* out) {
    out->reserve(count);
    for (uint32_t i = 0; i < count; ++i) {
      const double x = Coordinate();
      const double y = Coordinate();
      out->push_back({x, y});
    }
    return in_.ok();
  }

  bool ReadBody(GeometryKind kind, Geometry* out) {
    out->kind = kind;
    if (kind == GeometryKind::kPoint) return ReadPoints(1, &out->points);
    uint32_t count;
    if (kind == GeometryKind::kLineString)
      return Count(kPointBytes, &count) && ReadPoints(count, &out->points);
    if (!Count(kind == GeometryKind::kPolygon ? sizeof(uint32_t) : kHeaderBytes, &count))
      return false;
    for (uint32_t i = 0; i < count; ++i) {
      Geometry part;
      if (kind == GeometryKind::kPolygon ? !ReadBody(GeometryKind::kLineString, &part)
                                         : !Read(&part))
        return false;
      out->parts.push_back(std::move(part));
    }
    return true;
  }

  ByteReader in_;
  bool swaps_ = false;
};

void AppendBody(const Geometry& geometry, std::string* out);

void AppendCoordinates(const std::vector<Point>& points, std::string* out) {
  for (const Point& point : points) {
    PutFixed(out, point.x);
    PutFixed(out, point.y);
  }
}

void AppendBody(const Geometry& geometry, std::string* out) {
  if (geometry.kind == GeometryKind::kPoint) return AppendCoordinates(geometry.points, out);
  if (geometry.kind == GeometryKind::kLineString) {
    PutFixed(out, static_cast<uint32_t>(geometry.points.size()));
    return AppendCoordinates(geometry.points, out);
  }
  PutFixed(out, static_cast<uint32_t>(geometry.parts.size()));
  for (const Geometry& part : geometry.parts) {
    if (geometry.kind == GeometryKind::kPolygon) {
      AppendBody(part, out);
    } else {
      AppendWkb(part, out);
    }
  }
}

bool AreFinite(const std::vector<Point>& points) {
  return std::all_of(points.begin(), points.end(), [](const Point& point) {
    return std::isfinite(point.x) && std::isfinite(point.y);
  });
}

bool IsRing(const Geometry& ring) {
  return ring.points.size() >= kRingMin && ring.points.front() == ring.points.back() &&
         AreFinite(ring.points);
}

}  // namespace

bool IsWellFormed(const Geometry& geometry) {
  RequireStack();
  switch (geometry.kind) {
    case GeometryKind::kPoint:
      return geometry.points.size() == 1 && AreFinite(geometry.points);
    case GeometryKind::kLineString:
      return geometry.points.size() >= kLineMin && AreFinite(geometry.points);
    case GeometryKind::kPolygon:
      return !geometry.parts.empty() &&
             std::all_of(geometry.parts.begin(), geometry.parts.end(), IsRing);
    default:
      break;
  }
  const GeometryKind member = MemberKind(geometry.kind);
  if (member != GeometryKind::kGeometry && geometry.parts.empty()) return false;
  return std::all_of(geometry.parts.begin(), geometry.parts.end(), [&](const Geometry& part) {
    return (member == GeometryKind::kGeometry || part.kind == member) && IsWellFormed(part);
  });
}

bool ParseWkb(std::string_view bytes, Geometry* out) {
  WkbReader reader(bytes);
  *out = {};
  return reader.Read(out) && reader.AtEnd() && IsWellFormed(*out);
}

void AppendWkb(const Geometry& geometry, std::string* out) {
  RequireStack();
  out->push_back(1);
  PutFixed(out, static_cast<uint32_t>(geometry.kind));
  AppendBody(geometry, out);
}

bool ParseValue(std::string_view bytes, uint32_t* srid, Geometry* out) {
  // The internal format requires little-endian WKB, so that equal geometries have equal bytes.
  if (bytes.size() < kSridBytes + kHeaderBytes || bytes[kSridBytes] != 1) return false;
  *srid = SridOfValue(bytes);
  return ParseWkb(bytes.substr(kSridBytes), out);
}

std::string EncodeValue(const Geometry& geometry, uint32_t srid) {
  std::string bytes;
  PutFixed(&bytes, srid);
  AppendWkb(geometry, &bytes);
  return bytes;
}

uint32_t SridOfValue(std::string_view bytes) {
  return bytes.size() < kSridBytes ? 0 : LoadFixed<uint32_t>(bytes.data());
}

}  // namespace sixfold::geometry
