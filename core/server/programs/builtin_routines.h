// Built-in stored routines: the administrative procedures that Amazon RDS provides in the `mysql`
// schema, and the routines of the `sys` schema. They are written in SQL, are not stored in the
// catalog, and run with the caller's privileges. A user-defined routine with the same name takes
// precedence.
#pragma once

#include <span>
#include <string_view>

#include "core/engine/catalog/definitions.h"

namespace sixfold::server {

/// Returns the built-in routine with the given schema, type and name, or null if there is none.
catalog::RoutinePtr FindBuiltinRoutine(std::string_view schema, catalog::RoutineType type,
                                       std::string_view name);
/// Returns true if `routine` is built in rather than stored in the catalog.
bool IsBuiltin(const catalog::RoutineDef& routine);
/// Returns the built-in routines of `schema` that information_schema and SHOW list. The RDS
/// procedures are not listed, because a dump of the `mysql` schema would then try to create them.
std::span<const catalog::RoutinePtr> ListBuiltinRoutines(std::string_view schema);

/// The SQL source of a built-in routine.
struct RoutineSource {
  std::string_view name;
  std::string_view parameters;
  std::string_view returns;  // The return type; empty for a procedure.
  std::string_view body;
};
/// Returns the source of the routines of the `sys` schema (sys_routines.cc).
std::span<const RoutineSource> SysRoutines();

}  // namespace sixfold::server
