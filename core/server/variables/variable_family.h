// Declares the families of system variables, each of which is defined in its own file, and the
// abbreviations used in their tables. variable_table.cc merges the families.
#pragma once

#include "core/server/variables/variable_def.h"

namespace sixfold::server {

std::span<const VariableDef> GeneralVariables();
std::span<const VariableDef> InnodbVariables();
std::span<const VariableDef> MariadbVariables();
std::span<const VariableDef> PerformanceVariables();
std::span<const VariableDef> ReplicationVariables();

namespace variable_columns {

inline constexpr VariableType B = VariableType::kBool;
inline constexpr VariableType I = VariableType::kInt;
inline constexpr VariableType U = VariableType::kUint;
inline constexpr VariableType D = VariableType::kDouble;
inline constexpr VariableType E = VariableType::kEnum;
inline constexpr VariableType M = VariableType::kSet;
inline constexpr VariableType F = VariableType::kFlags;
inline constexpr VariableType S = VariableType::kString;

inline constexpr VariableScopes G = VariableScopes::kGlobal;
inline constexpr VariableScopes L = VariableScopes::kSession;
inline constexpr VariableScopes A = VariableScopes::kBoth;

/// Values of VariableDef::read_only. A static variable cannot be changed while the server runs.
inline constexpr bool kStatic = true;
inline constexpr bool kDynamic = false;
/// The VariableDef::default_text of a variable whose default is NULL.
inline constexpr std::string_view kNullText("\0", 1);
inline constexpr uint64_t kU32 = UINT32_MAX;
inline constexpr uint64_t kU64 = UINT64_MAX;

}  // namespace variable_columns
}  // namespace sixfold::server
