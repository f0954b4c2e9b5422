#include "core/engine/exec/operators/aggregate/collect_geometries.h"

#include <algorithm>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/wkb.h"

namespace sixfold::exec {

using geometry::Geometry;
using geometry::GeometryKind;

void CollectAccumulator::Reset() {
  parts_.clear();
  srid_.reset();
}

void CollectAccumulator::Add(const types::Value* args) {
  if (args[0].is_null()) return;
  uint32_t srid;
  Geometry part;
  if (!args[0].is_string() || !geometry::ParseValue(args[0].bytes(), &srid, &part))
    throw MakeError(ErrorCode::kGisInvalidData, "st_collect");
  if (srid_ && *srid_ != srid)
    throw MakeError(ErrorCode::kGisDifferentSrids, "st_collect", *srid_, srid);
  srid_ = srid;
  parts_.push_back(std::move(part));
}

types::Value CollectAccumulator::Result(Arena* arena) {
  if (parts_.empty()) return types::Value::Null();
  const GeometryKind first = parts_[0].kind;
  const bool alike = std::all_of(parts_.begin(), parts_.end(),
                                 [first](const Geometry& part) { return part.kind == first; });
  Geometry all{GeometryKind::kGeometryCollection, {}, parts_};
  constexpr int kFromSingleToMulti = 3;
  if (alike && !geometry::IsCollection(first))
    all.kind = static_cast<GeometryKind>(static_cast<int>(first) + kFromSingleToMulti);
  return types::Value::String(arena->Copy(geometry::EncodeValue(all, *srid_)));
}

}  // namespace sixfold::exec
