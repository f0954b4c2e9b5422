#include "core/control/cluster/health/instance_events.h"

namespace sixfold::control {

InstanceEvents::InstanceEvents(EventHistory& events, std::string cluster,
                               const InstanceList& instances, std::string hidden)
    : events_(events),
      cluster_(std::move(cluster)),
      instances_(instances),
      hidden_(std::move(hidden)) {
  for (const auto& instance : instances_)
    if (instance->id() != hidden_) seen_[instance->id()] = {};
}

void InstanceEvents::Poll(const std::string& writer) {
  CheckWriter(writer);
  for (const auto& instance : instances_)
    if (instance->id() != hidden_) CheckInstance(*instance);
  std::erase_if(seen_, [this](const auto& entry) {
    const std::string& id = entry.first;
    if (instances_.Find(id) != nullptr) return false;
    events_.RecordInstance(cluster_, id, EventCategory::kDeletion, "DB instance deleted.");
    if (last_writer_ == id) last_writer_.clear();
    return true;
  });
}

void InstanceEvents::ForgetProcesses() {
  for (auto& [id, seen] : seen_) seen.pid = 0;
  last_writer_.clear();
}

void InstanceEvents::CheckInstance(const Instance& instance) {
  Seen& seen = seen_.try_emplace(instance.id(), Seen{.is_new = true}).first->second;
  if (!instance.ready()) return;
  if (seen.is_new)
    events_.RecordInstance(cluster_, instance.id(), EventCategory::kCreation,
                           "DB instance created.");
  else if (seen.pid != 0 && seen.pid != instance.pid())
    events_.RecordInstance(cluster_, instance.id(), EventCategory::kAvailability,
                           "DB instance restarted.");
  seen = {.pid = instance.pid()};
}

void InstanceEvents::CheckWriter(const std::string& writer) {
  if (writer.empty() || writer == hidden_ || writer == last_writer_) return;
  const std::string previous = std::exchange(last_writer_, writer);
  if (previous.empty()) return;
  const std::string message =
      fmt::format("Completed failover to DB instance: {}. The writer was {}.", writer, previous);
  events_.RecordCluster(cluster_, EventCategory::kFailover, message);
  events_.RecordInstance(cluster_, writer, EventCategory::kFailover, message);
}

}  // namespace sixfold::control
