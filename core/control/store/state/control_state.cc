#include "core/control/store/state/control_state.h"

#include <fstream>
#include <sstream>

namespace sixfold::control {
namespace {

constexpr size_t kMaxBytes = 256 << 20;
constexpr std::string_view kProcessPrefix = "process/";

std::string BootId() {
  std::ifstream stream("/proc/sys/kernel/random/boot_id");
  std::string id;
  std::getline(stream, id);
  return id.empty() ? "unknown" : id;
}

}  // namespace

StatusOr<std::unique_ptr<ControlState>> ControlState::Open(const std::string& directory) {
  ASSIGN_OR_RETURN(auto store, KeyStore::Open(directory, "control state", kMaxBytes));
  return std::unique_ptr<ControlState>(new ControlState(std::move(store)));
}

Status ControlState::Put(std::string_view key, std::string_view value) {
  return store_->Write({{std::string(key), std::string(value)}});
}

Status ControlState::Delete(std::string_view key) {
  return store_->Write({{std::string(key), std::nullopt}});
}

StatusOr<std::map<std::string, std::string>> ControlState::List(std::string_view prefix) const {
  std::map<std::string, std::string> values;
  RETURN_IF_ERROR(store_->Scan(prefix, [&](std::string_view key, std::string_view value) {
    if (!key.starts_with(prefix)) return false;
    values.emplace(key.substr(prefix.size()), value);
    return true;
  }));
  return values;
}

Status ControlState::RecordProcess(std::string_view name, const ProcessIdentity& identity,
                                   std::function<void()> on_durable) {
  const std::string record = fmt::format("{} {} {}", BootId(), identity.pid, identity.start_time);
  return store_->WriteLater({{std::string(kProcessPrefix).append(name), record}},
                            std::move(on_durable));
}

void ControlState::ForgetProcess(std::string_view name) {
  PutLater(std::string(kProcessPrefix).append(name), std::nullopt);
}

StatusOr<std::map<std::string, ProcessIdentity>> ControlState::Processes() const {
  std::map<std::string, ProcessIdentity> processes;
  const std::string boot = BootId();
  ASSIGN_OR_RETURN(const auto records, List(kProcessPrefix));
  for (const auto& [name, record] : records) {
    std::istringstream text(record);
    std::string boot_then;
    ProcessIdentity identity;
    if (text >> boot_then >> identity.pid >> identity.start_time && boot_then == boot)
      processes[name] = identity;
  }
  return processes;
}

}  // namespace sixfold::control
