// Routines that are there without anybody having made them: what Amazon RDS has in `mysql` for
// administrators, and those of `sys`. They are written in SQL and run with the caller's own rights.
// A routine of that name made by somebody goes first.
#pragma once

#include <span>
#include <string_view>

#include "core/catalog/definitions.h"

namespace sixfold::server {

/// Null: there is none of that name.
catalog::RoutinePtr BuiltinRoutine(std::string_view schema, catalog::RoutineType type,
                                   std::string_view name);
bool IsBuiltin(const catalog::RoutineDef& routine);
/// Those that information_schema and SHOW list. Not RDS's: a dump of `mysql` would make them.
std::span<const catalog::RoutinePtr> ListedBuiltinRoutines(std::string_view schema);

struct RoutineSource {
  std::string_view name;
  std::string_view parameters;
  std::string_view returns;  // empty: a procedure
  std::string_view body;
};
std::span<const RoutineSource> SysRoutines();  // sys_routines.cc

}  // namespace sixfold::server
