// ST_COLLECT: all geometries of a group in one.
#pragma once

#include <optional>

#include "core/exec/operators/aggregate/accumulator.h"
#include "core/types/geometry/geometry.h"

namespace sixfold::exec {

class CollectAccumulator final : public Accumulator {
 public:
  void Reset() override;
  void Add(const types::Value* args) override;
  /// A MULTIPOINT, MULTILINESTRING or MULTIPOLYGON where all are of one such kind, else a
  /// GEOMETRYCOLLECTION; NULL of none.
  types::Value Result(Arena* arena) override;

 private:
  std::vector<geometry::Geometry> parts_;
  std::optional<uint32_t> srid_;
};

}  // namespace sixfold::exec
