#include "core/postgres/instance.h"

#include <csignal>
#include <set>

#include "core/instance/instance_memory.h"
#include "core/postgres/postmaster/settings.h"
#include "storage/client/writer/quorum_writer.h"

namespace sixfold::postgres {
namespace {

constexpr uint64_t kApplyStallUs = 10'000'000;

Status CheckInitialNames(const ClusterConfig& cluster) {
  const std::string &user = cluster.master_user, &database = cluster.database_name;
  if (user == kAdminRole || user == "public" || user == "none" || user.starts_with("pg_"))
    return InvalidArgument("master_user: the name {} is reserved; choose another one", user);
  if (database == "template0" || database == "template1")
    return InvalidArgument("database_name: the name {} is reserved; choose another one", database);
  return OkStatus();
}

}  // namespace

Instance::Instance(const ClusterConfig& cluster, const InstanceConfig& self, Clock& clock,
                   const Account& account, topology::InstanceStatusPage& page,
                   std::function<void()> on_end)
    : VolumeRole(cluster, self, clock),
      account_(account),
      page_(page),
      on_end_(std::move(on_end)),
      directory_(cluster, self.id, account),
      cluster_parameters_(cluster.parameters),
      own_parameters_(self.parameters),
      resources_(ResourcesOf(cluster, self)) {
  page_.memory_bytes = instance::EffectiveMemoryBytes(ResourcesOf(cluster, self).memory_bytes);
}

Status Instance::OpenReader() {
  RETURN_IF_ERROR(CheckInitialNames(cluster()));
  RETURN_IF_ERROR(directory_.Create());
  RETURN_IF_ERROR(VolumeRole::OpenReader());
  page_.engine_version = ReadVersion().value_or(0);
  MutexLock lock(mutex_);
  const TextMap parameters = MergedParameters();
  lock.Unlock();
  return CheckParameters(parameters);  // This also shows whether a sandbox can be created.
}

StatusOr<Installation> Instance::FindInstallation() const {
  const auto recorded = static_cast<uint32_t>(page_.engine_version.load());
  return Installation::Find(recorded != 0 ? recorded : cluster().major_version);
}

Status Instance::CheckParameters(const TextMap& parameters) const {
  RETURN_IF_ERROR(CheckNotFixed(parameters));
  ASSIGN_OR_RETURN(const Installation installation, FindInstallation());
  // With -C, PostgreSQL validates its options, prints one value and exits.
  std::vector<std::string> command = {installation.PathOf("postgres"),
                                      "-C",
                                      "port",
                                      "-D",
                                      "/tmp",
                                      "--config_file=/dev/null",
                                      "--log_line_prefix="};
  for (std::string& option : OptionsOf(parameters)) command.push_back(std::move(option));
  const Status checked = Sandbox::Run({directory_.path(), command});
  if (!absl::IsFailedPrecondition(checked)) return checked;
  return InvalidArgument("PostgreSQL refuses the parameters: {}", MessageOf(checked));
}

Status Instance::AwaitApplied(Lsn lsn) {
  for (Lsn applied = Progress().applied; !reader().WaitApplied(lsn, kApplyStallUs);)
    if (std::exchange(applied, Progress().applied) == applied)
      return Unavailable("no AZ on this host has applied the log for {} s; see `sixfoldctl status`",
                         kApplyStallUs / 1'000'000);
  return OkStatus();
}

Status Instance::BeginWriting() {
  ASSIGN_OR_RETURN(page_.engine_version, ReadVersion());
  ASSIGN_OR_RETURN(const Installation installation, FindInstallation());
  MutexLock lock(mutex_);
  const InstanceResources resources = started_resources_ = resources_;
  const TextMap parameters = MergedParameters();
  lock.Unlock();
  page_.memory_bytes = instance::EffectiveMemoryBytes(resources.memory_bytes);
  RETURN_IF_ERROR(directory_.WriteSettings(page_.memory_bytes, resources.max_connections));
  RETURN_IF_ERROR(directory_.CopyCertificate().status());
  const MountOptions mount{account_.user, account_.group, &page_.busy, &page_.worker_progress};
  ASSIGN_OR_RETURN(postmaster_, Postmaster::Start({cluster(), reader(), writer(), directory_,
                                                   installation, mount, parameters, on_end_}));
  page_.engine_version = installation.major_version;
  return OkStatus();
}

uint64_t Instance::lease_end_ms() const { return writer().lease_end_ms(); }

TextMap Instance::MergedParameters() const {
  TextMap merged = own_parameters_;
  merged.insert(cluster_parameters_.begin(), cluster_parameters_.end());
  return merged;
}

void Instance::Configure(const messages::ConfigureCommand& command) {
  MutexLock lock(mutex_);
  cluster_parameters_ = command.cluster;
  own_parameters_ = command.instance;
  resources_ = ResourcesOf(cluster(), {.size_class = command.size_class});
}

std::vector<std::string> Instance::PendingChanges() const {
  if (!is_writer()) return {};
  MutexLock lock(mutex_);
  std::vector<std::pair<std::string, std::string>> differences;
  std::ranges::set_symmetric_difference(MergedParameters(), postmaster_->parameters(),
                                        std::back_inserter(differences));
  std::set<std::string> names;
  for (const auto& [name, value] : differences) names.insert(name);
  if (resources_ != started_resources_) names.insert("class");
  return {names.begin(), names.end()};
}

TextMap Instance::ParameterSources() const {
  MutexLock lock(mutex_);
  TextMap sources;
  for (const auto& [name, value] : cluster_parameters_) sources[name] = "cluster";
  for (const auto& [name, value] : own_parameters_) sources[name] = "instance";
  return sources;
}

Status Instance::FollowCertificate() {
  if (!is_writer()) return OkStatus();
  ASSIGN_OR_RETURN(const bool has_changed, directory_.CopyCertificate());
  if (has_changed) postmaster_->sandbox().Signal(SIGHUP);
  return OkStatus();
}

}  // namespace sixfold::postgres
