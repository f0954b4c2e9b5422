#include "core/engine/exec/ddl/version_rules.h"

#include <algorithm>

#include "core/base/versions/version_differences.h"
#include "core/engine/plan/session_context.h"
#include "core/protocol/password.h"

namespace sixfold::exec {

EngineVersion EngineVersionOf(plan::SessionContext& session) {
  return static_cast<EngineVersion>(session.UnsignedVariable("sixfold_engine_version"));
}

bool AcceptsAllVersions(plan::SessionContext& session) {
  return session.UnsignedVariable("pseudo_replica_mode") != 0;
}

bool IsUniqueKey(const catalog::TableDef& parent, const std::vector<std::string>& columns) {
  const auto covers = [&](const catalog::KeyPart& part, const std::string& name) {
    return part.prefix_length == 0 && parent.FindColumn(name) == &parent.columns[part.column];
  };
  return std::ranges::any_of(parent.indexes, [&](const catalog::IndexDef& index) {
    return index.unique() && std::ranges::equal(index.parts, columns, covers);
  });
}

bool HasRemovedAutoIncrement(EngineVersion version, const catalog::ColumnDef& column) {
  return column.auto_increment && !column.type.IsInteger() &&
         !ExistsIn(version, DifferenceKind::kSyntax, "floating-point AUTO_INCREMENT");
}

std::string_view PluginOfPolicy(std::string_view policy) {
  std::string_view factor = policy.substr(0, policy.find(','));
  if (factor.starts_with("*:")) factor.remove_prefix(2);
  return factor == "*" ? "" : factor;
}

std::string DefaultAuthenticationPlugin(EngineVersion version, std::string_view policy,
                                        std::string_view default_plugin) {
  const std::string_view chosen = PluginOfPolicy(policy);
  if (protocol::KnownAuthPlugin(chosen)) return std::string(chosen);
  return std::string(ExistsIn(version, DifferenceKind::kVariable, "default_authentication_plugin")
                         ? default_plugin
                         : protocol::kCachingSha2Plugin);
}

}  // namespace sixfold::exec
