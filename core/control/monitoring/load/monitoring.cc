#include "core/control/monitoring/load/monitoring.h"

#include <unistd.h>

#include "core/base/disk/shared_memory_directories.h"
#include "core/base/log.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kCollectLoadMs = 5'000;

std::string HostName(const ClusterConfig& config) {
  if (config.is_multi_host()) return config.this_host;
  char name[256] = {};
  ::gethostname(name, sizeof(name) - 1);
  return name;
}

OsTargets SampleTargets(const ClusterConfig& config, const Supervisor& supervisor) {
  OsTargets targets;
  targets.processes = supervisor.LocalProcesses();
  targets.directories.emplace_back("data_dir", config.data_dir);
  targets.directories.emplace_back("shared_memory", SharedMemoryDirectories::kMemoryParent);
  for (const StorageNodeConfig& node : config.StorageNodes())
    for (const std::string& mount : node.mounts)
      if (config.IsLocal(node)) targets.directories.emplace_back(node.name, mount);
  return targets;
}

}  // namespace

StatusOr<std::unique_ptr<Monitoring>> Monitoring::Open(EventLoop& loop, const ClusterConfig& config,
                                                       const Supervisor& supervisor) {
  ASSIGN_OR_RETURN(auto load, LoadHistory::Open(config.data_dir + "/load"));
  return std::unique_ptr<Monitoring>(new Monitoring(loop, config, supervisor, std::move(load)));
}

Monitoring::Monitoring(EventLoop& loop, const ClusterConfig& config, const Supervisor& supervisor,
                       std::unique_ptr<LoadHistory> load)
    : config_(config),
      instances_(supervisor.instances()),
      history_(std::move(load)),
      os_metrics_(loop, OsDocumentOwner{HostName(config), config.id},
                  [&config, &supervisor] { return SampleTargets(config, supervisor); }) {}

void Monitoring::Poll(uint64_t now_ms) {
  CollectLoad(now_ms);
  os_metrics_.Poll(now_ms, config_.settings.os_metrics_interval_s);
}

void Monitoring::CollectLoad(uint64_t now_ms) {
  if (now_ms - last_request_ms_ < kCollectLoadMs) return;
  last_request_ms_ = now_ms;
  for (const auto& instance : instances_) {
    if (!instance->ready()) continue;
    const std::string& id = instance->id();
    const std::string request = EncodeCommand(messages::LoadCommand{after_s_[id]});
    instances_.SendRequest(id, request, [this, id](const StatusOr<std::string>& answer) {
      if (!answer.ok()) return;
      const auto next = history_->Add(id, *answer);
      if (next.ok())
        after_s_[id] = *next;
      else
        log::Debug("{}", MessageOf(next.status()));
    });
  }
}

}  // namespace sixfold::control
