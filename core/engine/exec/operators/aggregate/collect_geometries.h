// Implements the ST_COLLECT aggregate function.
#pragma once

#include <optional>

#include "core/engine/exec/operators/aggregate/accumulator.h"
#include "core/engine/types/geometry/geometry.h"

namespace sixfold::exec {

/// Combines all geometries of a group into one. Add() throws if a value is not a valid geometry or
/// if the SRIDs differ.
class CollectAccumulator final : public Accumulator {
 public:
  void Reset() override;
  void Add(const types::Value* args) override;
  /// Returns a MULTIPOINT, MULTILINESTRING or MULTIPOLYGON if all values are points, all are line
  /// strings or all are polygons. Otherwise returns a GEOMETRYCOLLECTION, or NULL if there are no
  /// values.
  types::Value Result(Arena* arena) override;

 private:
  std::vector<geometry::Geometry> parts_;
  std::optional<uint32_t> srid_;
};

}  // namespace sixfold::exec
