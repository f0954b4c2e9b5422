#include "core/control/host/supervisor/node_processes.h"

#include <algorithm>

#include "core/base/disk/disk_guard.h"
#include "core/base/disk/file_system.h"
#include "core/base/disk/replace_file.h"
#include "core/base/disk/shared_memory_directories.h"
#include "core/base/log.h"
#include "core/control/store/state/mount_files.h"

namespace sixfold::control {
namespace {

std::string CreationMarker(const ClusterConfig& config, const std::string& node) {
  return fmt::format("{}/node-{}.created", config.ControlDir(), node);
}

Status RemoveNodeFiles(const ClusterConfig& config, const StorageNodeConfig& node) {
  Status first_error =
      SharedMemoryDirectories(config.storage_id(), config.data_dir, node.name).Remove();
  first_error.Update(RemovePath(CreationMarker(config, node.name)).status());
  for (const std::string& mount : node.mounts)
    first_error.Update(RemoveClusterFromMount(config, mount));
  return first_error;
}

}  // namespace

void NodeProcesses::Sync() {
  for (const AzConfig& az : config_.azs)
    for (const StorageNodeConfig& node : az.nodes)
      if (config_.IsLocal(node) && !Has(node.name)) nodes_[node.name].config = node;
  std::set<std::string> wanted;
  for (auto& [name, node] : nodes_) {
    node.leaving |= !config_.FindStorageNode(name);
    if (!node.leaving) wanted.insert(name);
  }
  const auto complete_spec = [this](const Supervised& daemon, ProcessSpec* spec) {
    spec->AddArguments({"--az", nodes_.at(daemon.subject()).config.az});
    if (!PathExists(CreationMarker(config_, daemon.subject())).value_or(true))
      spec->AddArguments({"--create"});
  };
  table_.Reconcile(ProcessKind::kStorageNode, wanted, {complete_spec});
  PollRemovals();
}

bool NodeProcesses::PollRemovals() {
  for (auto entry = nodes_.begin(); entry != nodes_.end();)
    entry = PollRemoval(entry->second) ? nodes_.erase(entry) : std::next(entry);
  return std::ranges::none_of(nodes_,
                              [](const auto& entry) { return entry.second.removal.active(); });
}

bool NodeProcesses::PollRemoval(Node& node) {
  if (!node.leaving || table_.Find(ProcessKind::kStorageNode, node.config.name) != nullptr)
    return false;
  if (!node.removal.active())
    node.removal.Start(std::bind_front(RemoveNodeFiles, config_, node.config));
  const StatusOr<bool> removed = node.removal.Poll();
  if (!removed.ok())
    log::Warning("cannot delete the files of storage node {}: {}", node.config.name,
                 MessageOf(removed.status()));
  return removed.value_or(true);
}

void NodeProcesses::RecordCreated(const std::string& node) {
  const std::string marker = CreationMarker(config_, node);
  if (!Has(node) || nodes_.at(node).leaving || PathExists(marker).value_or(true)) return;
  if (const Status written = ReplaceFile(marker, ""); !written.ok())
    log::Warning("cannot record that storage node {} exists: {}", node, MessageOf(written));
}

}  // namespace sixfold::control
