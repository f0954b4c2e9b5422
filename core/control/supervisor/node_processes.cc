#include "core/control/supervisor/node_processes.h"

#include <unistd.h>

#include <filesystem>

#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/base/log.h"
#include "core/cluster/config/data_key_files.h"
#include "core/cluster/config/runtime_mounts.h"

namespace sixfold::control {

NodeProcesses::Daemon& NodeProcesses::DaemonOf(const StorageNodeConfig& node) {
  Daemon& daemon = daemons_[node.name];
  if (daemon.process != nullptr) return daemon;
  daemon.node = node;
  const auto make_spec = [this, node] {
    ProcessSpec spec = make_spec_(node);
    if (!PathExists(CreationMarker(node.name)).value_or(true)) spec.arguments.push_back("--create");
    return spec;
  };
  daemon.process = std::make_unique<Supervised>(
      loop_, clock_, state_, config_.settings, "storage-" + node.name, make_spec,
      Supervised::Events{[](bool) {}, [](const ProcessEnd&) {}});
  return daemon;
}

void NodeProcesses::Start(const std::map<std::string, ProcessIdentity>& recorded) {
  RetireUnconfigured();
  for (const AzConfig& az : config_.azs) {
    for (const StorageNodeConfig& node : az.nodes) {
      if (!config_.IsLocal(node)) continue;
      Supervised& process = *DaemonOf(node).process;
      const auto found = recorded.find(process.name());
      process.Start(found == recorded.end() ? std::nullopt : std::optional(found->second));
    }
  }
}

void NodeProcesses::Sync() {
  RetireUnconfigured();
  for (const AzConfig& az : config_.azs) {
    for (const StorageNodeConfig& node : az.nodes) {
      if (config_.IsLocal(node) && !daemons_.contains(node.name))
        DaemonOf(node).process->Start(std::nullopt);
    }
  }
}

void NodeProcesses::RetireUnconfigured() {
  for (auto entry = daemons_.begin(); entry != daemons_.end();) {
    auto& [name, daemon] = *entry;
    if (!daemon.leaving && !config_.FindStorageNode(name)) {
      daemon.leaving = true;
      daemon.process->Stop([] {});
    }
    if (!daemon.leaving || daemon.process->running()) {
      ++entry;
      continue;
    }
    if (const Status removed = RemoveFiles(daemon.node); !removed.ok())
      log::Warning("cannot delete the files of storage node {}: {}", name, MessageOf(removed));
    entry = daemons_.erase(entry);
  }
}

Status NodeProcesses::RemoveFiles(const StorageNodeConfig& node) const {
  Status first_error = SharedMemoryDirectories(config_.id, config_.data_dir, node.name).Remove();
  std::vector<std::string> paths = {CreationMarker(node.name)};
  for (const std::string& mount : node.mounts)
    paths.insert(paths.end(), {mount + "/sixfold-" + config_.id, WrappedKeyFile(mount, config_)});
  for (const std::string& path : paths) {
    std::error_code error;
    std::filesystem::remove_all(path, error);
    if (error) first_error.Update(ErrnoStatus(error.value(), "remove " + path));
  }
  // The mounts that a run-time cluster has inherited are directories of its own.
  for (const std::string& mount : node.mounts)
    if (mount.ends_with(RuntimeClusterSuffix(config_.id))) ::rmdir(mount.c_str());
  return first_error;
}

std::string NodeProcesses::CreationMarker(const std::string& node) const {
  return fmt::format("{}/node-{}.created", config_.ControlDir(), node);
}

void NodeProcesses::RecordCreated(const std::string& node) {
  const auto daemon = daemons_.find(node);
  if (daemon == daemons_.end() || daemon->second.leaving ||
      PathExists(CreationMarker(node)).value_or(true))
    return;
  if (const Status written = ReplaceFile(CreationMarker(node), ""); !written.ok())
    log::Warning("cannot record that storage node {} exists: {}", node, MessageOf(written));
}

Supervised* NodeProcesses::Find(const std::string& node) const {
  const auto found = daemons_.find(node);
  return found == daemons_.end() ? nullptr : found->second.process.get();
}

std::vector<Supervised*> NodeProcesses::Processes() const {
  std::vector<Supervised*> processes;
  for (const auto& [name, daemon] : daemons_) processes.push_back(daemon.process.get());
  return processes;
}

}  // namespace sixfold::control
