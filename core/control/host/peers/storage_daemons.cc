#include "core/control/host/peers/storage_daemons.h"

#include "core/base/log.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/control/host/peers/peer_hosts.h"

namespace sixfold::control {

namespace {

constexpr uint64_t kStorageCallTimeoutMs = 60'000;

/// Turns a storage daemon's refusal into an error, and logs a stored declaration as an event.
StatusOr<std::string> CheckLossDeclaration(const std::string& az, const std::string& answer) {
  ASSIGN_OR_RETURN(const auto result, ResultOfReply<messages::DeclareLostResult>(answer));
  if (result.stored) {
    log::Warning("copies were declared lost in {}; the surviving copies are {}", az,
                 EncodeStruct(result.survivors));
  }
  return answer;
}

}  // namespace

StorageDaemons::StorageDaemons(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                               PeerHosts& peers)
    : config_(config),
      peers_(peers),
      health_(config),
      monitor_(
          loop, clock, config,
          [&peers](const AzConfig& az, const std::string& request, uint64_t timeout_ms,
                   Call::Done done) {
            return peers.CallStorage(az.FirstNode(), request, timeout_ms, std::move(done));
          },
          [this, &clock](size_t az_index, const StatusOr<StorageStatus>& answer) {
            health_.Observe(az_index, answer, clock.MonotonicMillis());
          }) {}

void StorageDaemons::Send(size_t az_index, const std::string& command, Call::Done done) {
  Send(az_index, command, kStorageCallTimeoutMs, std::move(done));
}

void StorageDaemons::Send(size_t az_index, const std::string& command, uint64_t timeout_ms,
                          Call::Done done) {
  SendToNode(config_.azs[az_index].FirstNode(), command, timeout_ms, std::move(done));
}

void StorageDaemons::SendToNode(const StorageNodeConfig& node, const std::string& command,
                                uint64_t timeout_ms, Call::Done done) {
  calls_.Keep(peers_.CallStorage(node, command, timeout_ms, std::move(done)));
}

void StorageDaemons::DetachIfSafe(size_t az_index, uint64_t copy_id, Call::Done done) {
  monitor_.Refresh([this, az_index, copy_id, done = std::move(done)] {
    if (const Status safe = health_.BeginDetach(az_index, copy_id); !safe.ok()) return done(safe);
    Send(az_index, EncodeCommand(messages::DetachCommand{{copy_id}}),
         [this, az_index, copy_id, done](const StatusOr<std::string>& reply) {
           health_.EndDetach(az_index, copy_id);
           done(reply);
         });
  });
}

void StorageDaemons::DeclareLost(size_t az_index, const std::vector<uint64_t>& copy_ids,
                                 bool confirm, Call::Done done) {
  Send(az_index, EncodeCommand(messages::DeclareLostCommand{copy_ids, confirm}),
       [az = config_.azs[az_index].name,
        done = std::move(done)](const StatusOr<std::string>& reply) {
         done(reply.ok() ? CheckLossDeclaration(az, *reply) : reply);
       });
}

std::set<std::string> StorageDaemons::UnreachableAzs() const {
  std::set<std::string> down;
  for (size_t i = 0; i < config_.azs.size(); ++i)
    if (!monitor_.answers(i)) down.insert(config_.azs[i].name);
  return down;
}

}  // namespace sixfold::control
