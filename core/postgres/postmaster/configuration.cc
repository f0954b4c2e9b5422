#include "core/postgres/postmaster/configuration.h"

#include <algorithm>
#include <set>

#include "core/instance/instance_memory.h"
#include "core/postgres/postmaster/settings.h"

namespace sixfold::postgres {

Configuration::Configuration(const ClusterConfig& cluster, const InstanceConfig& self,
                             ParameterCatalog catalog, WorkDirectory& directory)
    : cluster_(cluster),
      catalog_(std::move(catalog)),
      directory_(directory),
      cluster_parameters_(cluster.parameters),
      own_parameters_(self.parameters),
      resources_(ResourcesOf(cluster, self)) {}

TextMap Configuration::Merged() const {
  TextMap merged = own_parameters_;
  merged.insert(cluster_parameters_.begin(), cluster_parameters_.end());
  return merged;
}

TextMap Configuration::Select(bool in_file) const {
  TextMap selected;
  for (const auto& [name, value] : Merged())
    if ((catalog_.IsDynamic(name) && !run_->command_line.contains(name)) == in_file)
      selected[name] = value;
  return selected;
}

TextMap Configuration::parameters() const {
  MutexLock lock(mutex_);
  return Merged();
}

TextMap Configuration::Sources() const {
  MutexLock lock(mutex_);
  TextMap sources;
  for (const auto& [name, value] : cluster_parameters_) sources[name] = "cluster";
  for (const auto& [name, value] : own_parameters_) sources[name] = "instance";
  return sources;
}

std::vector<std::string> Configuration::PendingChanges() const {
  MutexLock lock(mutex_);
  if (!run_) return {};
  std::vector<std::pair<std::string, std::string>> differences;
  std::ranges::set_symmetric_difference(Select(/*in_file=*/false), run_->command_line,
                                        std::back_inserter(differences));
  std::set<std::string> names;
  for (const auto& [name, value] : differences) names.insert(name);
  if (resources_ != run_->resources) names.insert("class");
  return {names.begin(), names.end()};
}

StatusOr<Configuration::Run> Configuration::BeginRun(bool overrides_all) {
  MutexLock lock(mutex_);
  run_ = Run{resources_};
  run_->command_line = overrides_all ? Merged() : Select(/*in_file=*/false);
  run_->command_line.erase(kForceSslParameter);  // It only changes pg_hba.conf.
  Run run = *run_;
  lock.Unlock();
  RETURN_IF_ERROR(WriteFiles());
  RETURN_IF_ERROR(directory_.WriteConfigFile(kIdentFile, ""));
  RETURN_IF_ERROR(directory_.CopyCertificate().status());
  return run;
}

StatusOr<bool> Configuration::Update(const messages::ConfigureCommand& command) {
  MutexLock lock(mutex_);
  const TextMap before = Merged();
  cluster_parameters_ = command.cluster;
  own_parameters_ = command.instance;
  resources_ = ResourcesOf(cluster_, {.size_class = command.size_class});
  const bool has_changed = Merged() != before;
  lock.Unlock();
  RETURN_IF_ERROR(WriteFiles());
  return has_changed;
}

Status Configuration::WriteFiles() {
  MutexLock writing(writing_);
  MutexLock lock(mutex_);
  if (!run_) return OkStatus();
  const Run run = *run_;
  const TextMap dynamic = Select(/*in_file=*/true);
  lock.Unlock();
  TextMap settings = SettingsOf(dynamic);
  settings.merge(DefaultSettings(instance::EffectiveMemoryBytes(run.resources.memory_bytes),
                                 run.resources.max_connections));
  // Each reload would report a default as a change that needs a restart.
  for (const auto& [name, value] : run.command_line) settings.erase(name);
  RETURN_IF_ERROR(directory_.WriteConfigFile(kHbaFile, HbaFileText(dynamic)));
  return directory_.WriteConfigFile(kDefaultsFile, ConfigFileText(settings));
}

}  // namespace sixfold::postgres
