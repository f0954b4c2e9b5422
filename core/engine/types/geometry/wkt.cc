#include "core/engine/types/geometry/wkt.h"

#include <charconv>
#include <cmath>

#include "core/engine/types/error/require_stack.h"
#include "core/engine/types/format.h"
#include "core/engine/types/geometry/wkb.h"

namespace sixfold::geometry {
namespace {

struct Word {
  std::string_view text;
  GeometryKind kind;
};

constexpr Word kWords[] = {{"POINT", GeometryKind::kPoint},
                           {"LINESTRING", GeometryKind::kLineString},
                           {"POLYGON", GeometryKind::kPolygon},
                           {"MULTIPOINT", GeometryKind::kMultiPoint},
                           {"MULTILINESTRING", GeometryKind::kMultiLineString},
                           {"MULTIPOLYGON", GeometryKind::kMultiPolygon},
                           {"GEOMETRYCOLLECTION", GeometryKind::kGeometryCollection},
                           {"GEOMCOLLECTION", GeometryKind::kGeometryCollection}};

bool IsLetter(char c) { return (c | 0x20) >= 'a' && (c | 0x20) <= 'z'; }

class WktReader {
 public:
  explicit WktReader(std::string_view text) : text_(text) {}

  bool Read(Geometry* out) {
    RequireStack();
    const std::string word = ReadWord();
    for (const Word& known : kWords) {
      if (known.text == word) return ReadBody(known.kind, out);
    }
    return false;
  }
  bool AtEnd() {
    SkipWhitespace();
    return at_ == text_.size();
  }

 private:
  void SkipWhitespace() {
    while (at_ < text_.size() && (text_[at_] == ' ' || (text_[at_] >= '\t' && text_[at_] <= '\r')))
      ++at_;
  }
  bool Accept(char c) {
    SkipWhitespace();
    if (at_ >= text_.size() || text_[at_] != c) return false;
    ++at_;
    return true;
  }
  std::string ReadWord() {
    SkipWhitespace();
    std::string word;
    while (at_ < text_.size() && IsLetter(text_[at_]))
      word.push_back(static_cast<char>(text_[at_++] & ~0x20));
    return word;
  }

  bool ReadNumber(double* out) {
    SkipWhitespace();
    const char* begin = text_.data() + at_;
    const char* end = text_.data() + text_.size();
    const char* start = begin != end && *begin == '+' ? begin + 1 : begin;
    const auto [stop, error] = std::from_chars(start, end, *out);
    if (error != std::errc() || stop == start) return false;
    at_ = static_cast<size_t>(stop - text_.data());
    return true;
  }
  bool ReadPoint(Point* out) { return ReadNumber(&out->x) && ReadNumber(&out->y); }

  /// Reads a comma-separated list in parentheses, calling `item` to read each element.
  template <typename Item>
  bool ReadList(Item item) {
    if (!Accept('(')) return false;
    do {
      if (!item()) return false;
    } while (Accept(','));
    return Accept(')');
  }

  bool ReadMember(GeometryKind kind, Geometry* out) {
    const GeometryKind member = MemberKind(kind);
    if (kind == GeometryKind::kPolygon) return ReadBody(GeometryKind::kLineString, out);
    if (member == GeometryKind::kGeometry) return Read(out);
    return ReadBody(member, out);
  }

  /// Reads either (x y, x y) or ((x y), (x y)). The two forms cannot be mixed.
  bool ReadMultiPoint(Geometry* out) {
    const size_t before = at_;
    const bool bare = Accept('(') && !Accept('(');
    at_ = before;
    return ReadList([&] {
      out->parts.push_back({GeometryKind::kPoint, {Point()}, {}});
      Point* point = &out->parts.back().points.back();
      return bare ? ReadPoint(point) : Accept('(') && ReadPoint(point) && Accept(')');
    });
  }

  bool ReadEmptyCollection() {
    const size_t before = at_;
    if (ReadWord() == "EMPTY") return true;
    at_ = before;
    if (Accept('(') && Accept(')')) return true;
    at_ = before;
    return false;
  }

  bool ReadBody(GeometryKind kind, Geometry* out) {
    out->kind = kind;
    if (kind == GeometryKind::kGeometryCollection && ReadEmptyCollection()) return true;
    if (kind == GeometryKind::kPoint) {
      out->points.emplace_back();
      return Accept('(') && ReadPoint(&out->points.back()) && Accept(')');
    }
    if (kind == GeometryKind::kLineString) {
      return ReadList([&] {
        out->points.emplace_back();
        return ReadPoint(&out->points.back());
      });
    }
    if (kind == GeometryKind::kMultiPoint) return ReadMultiPoint(out);
    return ReadList([&] {
      out->parts.emplace_back();
      return ReadMember(kind, &out->parts.back());
    });
  }

  std::string_view text_;
  size_t at_ = 0;
};

/// Appends a coordinate. Negative zero is printed with its sign.
void AppendCoordinate(double value, std::string* out) {
  if (value == 0 && std::signbit(value)) out->push_back('-');
  types::AppendDouble(std::abs(value) == 0 ? 0 : value, types::kNotFixedScale, out);
}

void AppendPoint(const Point& point, std::string* out) {
  AppendCoordinate(point.x, out);
  out->push_back(' ');
  AppendCoordinate(point.y, out);
}

void AppendPoints(const std::vector<Point>& points, std::string* out) {
  out->push_back('(');
  for (const Point& point : points) {
    if (&point != &points.front()) out->push_back(',');
    AppendPoint(point, out);
  }
  out->push_back(')');
}

void AppendWkt(const Geometry& geometry, bool with_word, std::string* out) {
  RequireStack();
  if (with_word) {
    out->append(geometry.kind == GeometryKind::kGeometryCollection ? "GEOMETRYCOLLECTION"
                                                                   : KindName(geometry.kind));
  }
  if (geometry.kind == GeometryKind::kPoint || geometry.kind == GeometryKind::kLineString)
    return AppendPoints(geometry.points, out);
  if (geometry.parts.empty()) {
    out->append(" EMPTY");
    return;
  }
  out->push_back('(');
  for (const Geometry& part : geometry.parts) {
    if (&part != &geometry.parts.front()) out->push_back(',');
    AppendWkt(part, geometry.kind == GeometryKind::kGeometryCollection, out);
  }
  out->push_back(')');
}

}  // namespace

bool ParseWkt(std::string_view text, Geometry* out) {
  WktReader reader(text);
  *out = {};
  return reader.Read(out) && reader.AtEnd() && IsWellFormed(*out);
}

std::string PrintWkt(const Geometry& geometry) {
  std::string text;
  AppendWkt(geometry, true, &text);
  return text;
}

}  // namespace sixfold::geometry
