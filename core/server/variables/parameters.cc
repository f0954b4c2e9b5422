#include "core/server/variables/parameters.h"

#include <set>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/server/variables/parameter_value.h"
#include "core/server/variables/table_name_case.h"
#include "core/server/variables/variable_effects.h"
#include "core/server/variables/variable_ids.h"
#include "core/server/variables/versioned_variables.h"

namespace sixfold::server {
namespace {

/// Returns the collation variable that belongs to a character set variable, or vice versa. Returns
/// kNoVariable for other variables.
VariableIndex PairedVariable(const VariableDef& def) {
  constexpr std::string_view kCharset = "character_set_", kCollation = "collation_";
  if (def.name.starts_with(kCharset))
    return FindVariable(fmt::format("{}{}", kCollation, def.name.substr(kCharset.size())));
  if (def.name.starts_with(kCollation))
    return FindVariable(fmt::format("{}{}", kCharset, def.name.substr(kCollation.size())));
  return kNoVariable;
}

}  // namespace

Status Parameters::Check(const Configuration& configuration) {
  return Resolve(configuration).status();
}

StatusOr<Parameters::Settings> Parameters::Resolve(const Configuration& configuration) {
  Settings settings;
  for (const bool instance_level : {false, true}) {
    for (const auto& [name, text] :
         instance_level ? configuration.instance : configuration.cluster) {
      ASSIGN_OR_RETURN(ParameterValue parameter, ParseParameter(name, text));
      if (instance_level && parameter.index == vars::BinlogFormat()) {
        return InvalidArgument(
            "parameter {} cannot be set for one instance: the binary log belongs to the cluster",
            name);
      }
      if (instance_level && AllVariables()[parameter.index].name == kLowerCaseTableNames)
        return InvalidArgument("parameter {} cannot be set for one instance", name);
      settings[parameter.index] = {std::move(parameter.value), instance_level};
    }
  }
  return settings;
}

const VariableValue& Parameters::ConfiguredValue(VariableIndex index) const {
  const auto found = settings_.find(index);
  return found == settings_.end() ? (*defaults_)[index] : found->second.value;
}

Status Parameters::Initialize(const Configuration& configuration) {
  MutexLock lock(mutex_);
  CHECK(defaults_ == nullptr);
  defaults_ = globals_.Snapshot();
  ASSIGN_OR_RETURN(settings_, Resolve(configuration));
  at_start_ = settings_;
  az_at_start_ = configured_az_ = configuration.az;
  for (const auto& [index, setting] : settings_) {
    globals_.Assign(index, setting.value);
    if (const auto warning = NoEffectWarning(AllVariables()[index], setting.value))
      log::Warning("parameter {}", *warning);
  }
  return OkStatus();
}

Status Parameters::Change(const Configuration& configuration) {
  ASSIGN_OR_RETURN(Settings settings, Resolve(configuration));
  MutexLock lock(mutex_);
  CHECK(defaults_ != nullptr);
  const auto all = AllVariables();
  std::set<VariableIndex> changed;
  const Settings before = std::exchange(settings_, std::move(settings));
  for (const Settings* side : {&before, static_cast<const Settings*>(&settings_)}) {
    for (const auto& [index, setting] : *side) {
      const auto old = before.find(index);
      const VariableValue& was = old == before.end() ? (*defaults_)[index] : old->second.value;
      if (was != ConfiguredValue(index)) changed.insert(index);
    }
  }
  configured_az_ = configuration.az;
  // Setting a character set resets its collation, so a configured collation is applied again
  // afterward.
  for (const VariableIndex index : std::set(changed))
    if (const VariableIndex pair = PairedVariable(all[index]);
        pair > index && settings_.contains(pair))
      changed.insert(pair);
  for (const VariableIndex index : changed)
    if (!all[index].read_only && !persisted_(all[index].name))
      globals_.Assign(index, ConfiguredValue(index));
  return OkStatus();
}

void Parameters::ChangeDefault(VariableIndex index, const VariableValue& value) {
  MutexLock lock(mutex_);
  CHECK(defaults_ != nullptr);
  if ((*defaults_)[index] == value) return;
  auto defaults = std::make_shared<std::vector<VariableValue>>(*defaults_);
  (*defaults)[index] = value;
  defaults_ = std::move(defaults);
  if (!settings_.contains(index) && !persisted_(AllVariables()[index].name))
    globals_.Assign(index, value);
}

bool Parameters::EnablesBinaryLog(const Settings& settings) {
  const auto format = settings.find(vars::BinlogFormat());
  return format != settings.end() &&
         VariableText(AllVariables()[format->first], format->second.value) != "OFF";
}

bool Parameters::EnablesBinaryLog() const {
  MutexLock lock(mutex_);
  return EnablesBinaryLog(settings_);
}

std::optional<bool> Parameters::LowerCaseNames() const {
  MutexLock lock(mutex_);
  const auto found = settings_.find(FindVariable(kLowerCaseTableNames));
  if (found == settings_.end()) return std::nullopt;
  return found->second.value.integer != 0;
}

bool Parameters::IsPending(VariableIndex index) const {
  if (index == vars::BinlogFormat())
    return EnablesBinaryLog(settings_) != EnablesBinaryLog(at_start_);
  const VariableDef& def = AllVariables()[index];
  if (def.name == kLowerCaseTableNames) return false;  // A restart does not change it.
  // The snapshot leaves out computed values, which change without being configured.
  return def.read_only && ConfiguredValue(index) != (*globals_.Snapshot())[index] &&
         !persisted_(def.name);
}

std::vector<std::string> Parameters::Pending() const {
  MutexLock lock(mutex_);
  std::vector<std::string> names;
  if (configured_az_ != az_at_start_) names.push_back("az");
  const auto all = AllVariables();
  for (VariableIndex index = 0; index < all.size(); ++index)
    if (IsParameter(all[index]) && IsPending(index)) names.emplace_back(all[index].name);
  return names;
}

std::string_view Parameters::SourceOf(VariableIndex index, const VariableValue& value) const {
  const VariableDef& def = AllVariables()[index];
  const auto persisted = persisted_(def.name);
  if (persisted && *persisted == VariableText(def, value)) return "persisted";
  const auto layer = [](const Setting& setting) {
    return setting.instance_level ? "instance" : "cluster";
  };
  const Settings& settings = def.read_only ? at_start_ : settings_;
  const auto set = settings.find(index);
  if (set != settings.end() && set->second.value == value) return layer(set->second);
  if (value == (*defaults_)[index]) return "default";
  if (def.name == kLowerCaseTableNames) return "cluster";  // The volume has it.
  const auto pair = settings.find(PairedVariable(def));
  return set == settings.end() && pair != settings.end() ? layer(pair->second) : "global";
}

std::vector<Parameters::Row> Parameters::Rows() const {
  MutexLock lock(mutex_);
  const EngineVersion version = EngineVersionOf(globals_);
  std::vector<Row> rows;
  const auto all = AllVariables();
  for (VariableIndex index = 0; index < all.size(); ++index) {
    const VariableDef& def = all[index];
    if (!IsParameter(def) || CanonicalVariable(index) != index || !IsVariableIn(version, def))
      continue;
    const VariableValue value = globals_.Get(index);
    rows.push_back({def.name, value.null ? "" : VariableText(def, value), SourceOf(index, value),
                    !NeedsRestart(def), IsPending(index), AllowedValues(def), HasEffect(def)});
  }
  return rows;
}

}  // namespace sixfold::server
