#include "core/postgres/postmaster/parameter_catalog.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/postgres/postmaster/settings.h"
#include "core/postgres/sandbox/sandbox.h"

namespace sixfold::postgres {

StatusOr<ParameterCatalog> ParameterCatalog::Load(Installation installation,
                                                  std::string directory) {
  ParameterCatalog catalog(std::move(installation), std::move(directory));
  RETURN_IF_ERROR(
      Sandbox::Run({.directory = catalog.directory_,
                    .command = {catalog.installation_.PathOf("postgres"), "--describe-config"},
                    .on_output = std::bind_front(&ParameterCatalog::AddLine, &catalog)}));
  for (const auto& [name, value] : FixedSettings()) catalog.parameters_.erase(name);
  catalog.parameters_[kForceSslParameter] = {true, "boolean", "0,1",
                                             "Refuses TCP clients that do not use TLS."};
  catalog.parameters_[kLogicalReplicationParameter] = {false, "boolean", "0,1",
                                                       "Sets wal_level to logical."};
  return catalog;
}

/// A line has the name, context, group, type, default, minimum, maximum and two descriptions.
void ParameterCatalog::AddLine(std::string_view line) {
  const std::vector<std::string> fields = absl::StrSplit(std::string(line), '\t');
  if (fields.size() < 8) return;
  parameters_[absl::AsciiStrToLower(fields[0])] = {
      .is_dynamic = fields[1] != "postmaster",
      .type = fields[3] == "INTEGER"   ? "integer"
              : fields[3] == "BOOLEAN" ? "boolean"
              : fields[3] == "REAL"    ? "float"
                                       : "string",
      .allowed = fields[5].empty() ? "" : fields[5] + "-" + fields[6],
      .description = fields[7]};
}

bool ParameterCatalog::IsDynamic(const std::string& name) const {
  const auto found = parameters_.find(name);
  if (found != parameters_.end()) return found->second.is_dynamic;
  // A configuration file allows only one period in a name. The command line allows more.
  return std::ranges::count(name, '.') == 1;
}

Status ParameterCatalog::Check(const TextMap& parameters) const {
  RETURN_IF_ERROR(CheckSupported(parameters));
  if (parameters.empty()) return OkStatus();
  // With -C, PostgreSQL validates its options, prints one value and exits.
  std::vector<std::string> command = {installation_.PathOf("postgres"), "-Cport", "-D/tmp",
                                      "--config_file=/dev/null", "--log_line_prefix="};
  for (std::string& option : OptionsOf(SettingsOf(parameters)))
    command.push_back(std::move(option));
  const Status checked = Sandbox::Run({directory_, command});
  if (!absl::IsFailedPrecondition(checked)) return checked;
  return InvalidArgument("PostgreSQL refuses the parameters: {}", MessageOf(checked));
}

nlohmann::json ParameterCatalog::Describe() const {
  nlohmann::json rows = nlohmann::json::array();
  for (const auto& [name, parameter] : parameters_)
    rows.push_back({{"name", name},
                    {"dynamic", parameter.is_dynamic},
                    {"type", parameter.type},
                    {"allowed", parameter.allowed},
                    {"has_effect", true},
                    {"description", parameter.description}});
  return rows;
}

}  // namespace sixfold::postgres
