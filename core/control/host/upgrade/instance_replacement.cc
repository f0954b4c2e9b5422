#include "core/control/host/upgrade/instance_replacement.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/control/cluster/failover/failover_coordinator.h"
#include "core/control/host/supervisor/supervisor.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kReservationRetryMs = 200;

}  // namespace

Instance& InstanceReplacement::instance() const {
  return *context_.supervisor.instances().Find(process_.name);
}

std::string InstanceReplacement::Prerequisite(uint64_t now_ms) {
  const Election& election = context_.failover.election();
  if (!election.settled()) return "the cluster to have a writer";
  for (const LocalInstance* const each : context_.supervisor.instances().local())
    if (!each->serves_clients()) return fmt::format("{} to be ready", each->id());
  if (election.topology().writer == process_.name && !ReserveWriterRole(now_ms))
    return "the election to reserve the writer role";
  return "";
}

bool InstanceReplacement::ReserveWriterRole(uint64_t now_ms) {
  if (reservation_ == nullptr && now_ms >= next_reservation_ms_) {
    reservation_ = std::make_shared<std::optional<Status>>();
    context_.failover.KeepWriter(
        process_.name, [answer = reservation_](const Status& status) { *answer = status; });
  }
  if (reservation_ == nullptr || !reservation_->has_value()) return false;
  next_reservation_ms_ = now_ms + kReservationRetryMs;
  return (*std::exchange(reservation_, nullptr))->ok();
}

StatusOr<uint64_t> InstanceReplacement::StopOldProcess() {
  const ClusterSettings& settings = context_.config.settings;
  const uint64_t timeout_ms = settings.upgrade_session_timeout_ms;
  const auto answered = [this](const StatusOr<std::string>& reply) { OnOldProcessReply(reply); };
  child()->ExpectExit();
  request_ =
      instance().SendRequest(fmt::format(R"({{"cmd":"replace","timeout_ms":{}}})", timeout_ms),
                             timeout_ms + settings.stop_timeout_ms, answered);
  return timeout_ms;
}

void InstanceReplacement::OnOldProcessReply(const StatusOr<std::string>& reply) {
  auto json = TryParseJsonText(reply.value_or(""));
  if (json.is_object() && json["kept"].is_number_unsigned() &&
      json["closed"].is_number_unsigned()) {
    sessions_ = SessionCounts{json["kept"].get<uint64_t>(), json["closed"].get<uint64_t>()};
  } else if (child() != nullptr && child()->identity().pid == process_.pid) {
    child()->Terminate();
  }
}

bool InstanceReplacement::HasStarted(uint64_t, uint64_t now_ms) {
  // Clients are waiting, so the election should not wait for the next regular poll.
  instance().Poll(now_ms);
  context_.failover.election().Tick();
  return instance().ready();
}

bool InstanceReplacement::HasCaughtUp(uint64_t) {
  const Election& election = context_.failover.election();
  const topology::Member* const member = election.topology().Find(process_.name);
  return election.settled() && member != nullptr && member->state == topology::MemberState::kUp;
}

}  // namespace sixfold::control
