// The figures of this host: what a cluster wants to know of it, GET /v1/os-metrics, and the few
// that are among the metrics for Prometheus, where the host may have no exporter of its own.
#include <unistd.h>

#include <charconv>
#include <nlohmann/json.hpp>

#include "core/base/disk/shared_memory_directories.h"
#include "core/control/cluster_control.h"
#include "core/control/monitor/metrics_text.h"
#include "core/control/monitor/os_metrics.h"

namespace sixfold::control {

using OrderedJson = nlohmann::ordered_json;

namespace {

std::string HostName(const ClusterConfig& config) {
  if (config.several_hosts()) return config.this_host;
  char name[256] = {};
  ::gethostname(name, sizeof(name) - 1);
  return name;
}

bool ReadSeconds(const std::string& text, int64_t* seconds) {
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, *seconds);
  return error == std::errc() && rest == end;
}

}  // namespace

std::vector<std::pair<std::string, uint64_t>> ClusterControl::LocalProcesses() const {
  std::vector<std::pair<std::string, uint64_t>> processes = {
      {"sixfoldd", static_cast<uint64_t>(::getpid())}, {"proxy", proxy_->identity().pid}};
  for (size_t i = 0; i < storage_.size(); ++i)
    if (storage_[i] != nullptr)
      processes.emplace_back("storage-" + config_.azs[i].name, storage_[i]->identity().pid);
  for (const LocalInstance* instance : instances_.local())
    processes.emplace_back(instance->id(), instance->pid());
  std::erase_if(processes, [](const auto& process) { return process.second == 0; });
  return processes;
}

std::unique_ptr<OsMetrics> ClusterControl::MakeOsMetrics() {
  return std::make_unique<OsMetrics>(
      loop_, clock_, OsDocumentOwner{HostName(config_), config_.id}, [this] {
        OsTargets targets;
        targets.processes = LocalProcesses();
        targets.directories.emplace_back("data_dir", config_.data_dir);
        targets.directories.emplace_back("shared_memory", SharedMemoryDirectories::kMemoryParent);
        for (const AzConfig& az : config_.azs)
          for (const std::string& mount : az.mounts)
            if (config_.IsLocal(az)) targets.directories.emplace_back(az.name, mount);
        return targets;
      });
}

void ClusterControl::AnswerOsMetrics(const ApiRequest& request, const ApiReply& reply) const {
  int64_t from_s = 0, to_s = INT64_MAX;
  bool newest = true;
  for (const auto& [key, seconds] : {std::pair("from", &from_s), std::pair("to", &to_s)}) {
    const auto given = request.query.find(key);
    if (given == request.query.end()) continue;
    newest = false;
    if (ReadSeconds(given->second, seconds)) continue;
    const std::string problem =
        fmt::format("expected {}=<seconds since 1970, UTC>, found {}", key, given->second);
    return reply(400, OrderedJson{{"ok", false}, {"error", problem}}.dump(
                          -1, ' ', false, OrderedJson::error_handler_t::replace));
  }
  reply(200, fmt::format(R"({{"ok":true,"interval_s":{},"metrics":{}}})",
                         config_.settings.os_metrics_interval_s,
                         newest ? os_metrics_->Newest() : os_metrics_->Documents(from_s, to_s)));
}

void ClusterControl::AddOsMetrics(MetricsText* text) const {
  const OsSample* const sample = os_metrics_->sample();
  if (sample == nullptr) return;
  const auto memory_bytes = [sample](const char* name) {
    const auto found = sample->memory.find(name);
    return found == sample->memory.end() ? 0.0 : 1024 * static_cast<double>(found->second);
  };
  if (const auto percent = os_metrics_->used_cpu_percent()) {
    text->Begin("sixfold_CPUUtilization", "Of all processors of the host, in percent.");
    text->Add({}, *percent);
  }
  text->Begin("sixfold_FreeableMemory", "Bytes of the host's memory that programs could get.");
  text->Add({}, memory_bytes("MemAvailable"));
  text->Begin("sixfold_SwapUsage", "Bytes swapped out.");
  text->Add({}, memory_bytes("SwapTotal") - memory_bytes("SwapFree"));
  std::optional<uint64_t> least;
  for (const FileSystemRoom& room : sample->file_systems) {
    if (room.path != config_.data_dir) {
      least = std::min(least.value_or(room.free_bytes), room.free_bytes);
      continue;
    }
    text->Begin("sixfold_FreeLocalStorage", "Bytes left for logs and temporary files.");
    text->Add({}, static_cast<double>(room.free_bytes));
  }
  if (!least) return;
  text->Begin("sixfold_AuroraVolumeBytesLeftTotal", "Bytes left on the fullest disk of a copy.");
  text->Add({}, static_cast<double>(*least));
}

}  // namespace sixfold::control
