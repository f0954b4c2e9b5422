#include "core/control/host/upgrade/proxy_replacement.h"

#include <csignal>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/host/supervisor/supervised.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kNewProxyProbeMs = 1'000;

}  // namespace

StatusOr<uint64_t> ProxyReplacement::StopOldProcess() {
  RETURN_IF_ERROR(child()->StartSuccessor());
  return 0;
}

bool ProxyReplacement::HasStarted(uint64_t pid, uint64_t) {
  if (answering_pid_ == pid) {
    child()->SignalPredecessors(SIGUSR1);
    return true;
  }
  if (probe_.active()) return false;
  probe_ =
      Call::OnSocket(context_.loop, context_.config.ProxyControlSocket(), R"({"cmd":"status"})",
                     kNewProxyProbeMs, [this](const StatusOr<std::string>& reply) {
                       auto json = TryParseJsonText(reply.value_or(""));
                       if (json.is_object() && json["pid"].is_number_unsigned())
                         answering_pid_ = json["pid"];
                     });
  return false;
}

}  // namespace sixfold::control
