#include "core/server/variables/versioned_variables.h"

#include "core/base/versions/version_differences.h"
#include "core/server/variables/parameters.h"
#include "core/server/variables/session_variables.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {

EngineVersion EngineVersionOf(const GlobalVariables& globals) {
  return static_cast<EngineVersion>(globals.Get(vars::SixfoldEngineVersion()).integer);
}

bool IsVariableIn(EngineVersion version, const VariableDef& def) {
  return ExistsIn(version, DifferenceKind::kVariable, def.name);
}

VariableIndex FindVariableIn(EngineVersion version, std::string_view name) {
  return ExistsIn(version, DifferenceKind::kVariable, name) ? FindVariable(name) : kNoVariable;
}

VariableValue VariableDefaultIn(EngineVersion version, const VariableDef& def) {
  VariableDef in_version = def;
  if (const VersionDifference* const row = FindDifference(DifferenceKind::kDefault, def.name))
    in_version.default_text = row->ValueIn(version);
  return VariableDefault(in_version);
}

void ApplyEngineVersion(EngineVersion version, Parameters& parameters) {
  for (const VersionDifference& row : VersionDifferences(DifferenceKind::kDefault)) {
    const VariableIndex index = vars::Resolve(row.name);
    parameters.ChangeDefault(index, VariableDefaultIn(version, AllVariables()[index]));
  }
  parameters.ChangeDefault(vars::Resolve("version"), {.text = ServerVersionText(version)});
  parameters.ChangeDefault(vars::Resolve("innodb_version"),
                           {.text = std::string(ValueIn(version, "release"))});
  // It is set last, so that a session that sees it also sees the defaults.
  parameters.ChangeDefault(vars::SixfoldEngineVersion(),
                           {.integer = static_cast<int64_t>(version)});
}

}  // namespace sixfold::server
