// Combines the tables of all spatial functions into one.
#include <vector>

#include "core/engine/exec/functions/spatial/spatial_tables.h"

namespace sixfold::exec {

using spatial::BufferFunctions;
using spatial::GeohashFunctions;
using spatial::SpatialAccessors;
using spatial::SpatialConstructors;
using spatial::SpatialJsonFunctions;
using spatial::SpatialMeasures;
using spatial::SpatialOperators;
using spatial::SpatialRelations;
using spatial::SpatialTextFunctions;

FunctionTable SpatialFunctions() {
  static const std::vector<FunctionDef> all = [] {
    std::vector<FunctionDef> joined;
    for (const FunctionTable table :
         {SpatialTextFunctions(), SpatialJsonFunctions(), GeohashFunctions(), SpatialConstructors(),
          SpatialAccessors(), SpatialMeasures(), SpatialOperators(), SpatialRelations(),
          BufferFunctions()})
      joined.insert(joined.end(), table.begin(), table.end());
    return joined;
  }();
  return all;
}

}  // namespace sixfold::exec
