#include "cmd/sixfold-replicator/replicator_process.h"

#include <csignal>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/log.h"
#include "core/cluster/messages/replicator_commands.h"
#include "core/cluster/messages/storage_commands.h"
#include "core/cluster/release/feature_gate.h"

namespace sixfold::storage::global {
namespace {

constexpr uint64_t kStartRetryUs = 50'000;
constexpr uint64_t kCheckpointCallMs = 60'000;

StatusOr<topology::ReplicatorSettings> ReadSettings(const std::string& path) {
  std::ifstream file(path);
  if (!file) return FailedPrecondition("cannot read the settings in {}", path);
  return topology::ReplicatorSettings::FromJson(std::string(std::istreambuf_iterator(file), {}));
}

StatusOr<RoleChange> ParseRoleChange(const ReceivedCommand& request) try {
  using Kind = RoleChange::Kind;
  if (const auto command = request.As<messages::FollowMemberCommand>())
    return RoleChange{Kind::kFollow, command->generation, command->source, command->discard};
  if (const auto command = request.As<messages::DemoteMemberCommand>())
    return RoleChange{Kind::kDemote, command->generation, command->successor};
  if (const auto command = request.As<messages::PromoteMemberCommand>())
    return RoleChange{Kind::kPromote, command->generation, "", command->force};
  if (const auto command = request.As<messages::ReseedMemberCommand>())
    return RoleChange{Kind::kReseed, command->generation};
  return InvalidArgument("unknown command \"{}\"", *request.name());
} catch (const nlohmann::json::exception& error) {
  return InvalidArgument("invalid request: {}", error.what());
}

}  // namespace

Status ReplicatorProcess::Run() {
  ASSIGN_OR_RETURN(tls_, LoadTlsIdentity(cluster_));
  network_ = std::make_unique<PosixNetwork>(loop_, tls_.get());
  RETURN_IF_ERROR(Reload());
  ASSIGN_OR_RETURN(const auto control,
                   topology::ControlServer::Open(
                       loop_, topology::ReplicatorSocket(cluster_.data_dir),
                       [this](const std::string& request, const topology::ControlReply& reply) {
                         Serve(request, reply);
                       }));
  Status result;
  const auto starter = loop_.Every(kStartRetryUs, [&] {
    result = EnsureReplicator();
    if (!result.ok()) loop_.Stop();
  });
  const auto on_term = loop_.OnSignal(SIGTERM, [this] { loop_.Stop(); });
  const auto on_int = loop_.OnSignal(SIGINT, [this] { loop_.Stop(); });
  log::Info("replicating {} of the global database {}", settings_.name, settings_.global_id);
  loop_.Run();
  replicator_.reset();
  return result;
}

Status ReplicatorProcess::Reload() {
  ASSIGN_OR_RETURN(auto settings,
                   ReadSettings(topology::ReplicatorSettingsFile(cluster_.data_dir)));
  if (replicator_ != nullptr && settings == settings_) return OkStatus();
  replicator_.reset();
  settings_ = std::move(settings);
  return EnsureReplicator();
}

VolumeOptions ReplicatorProcess::OptionsOfVolume() const {
  VolumeOptions options;
  options.cluster_id = cluster_.storage_id();
  options.runtime_dir = cluster_.data_dir;
  for (const AzConfig& az : cluster_.azs) {
    if (options.az.empty() && cluster_.IsLocal(az)) options.az = az.name;
    options.storage_sockets.push_back(cluster_.StorageAddress(az));
  }
  options.tls = tls_.get();
  options.quorum_loss_timeout_ms = cluster_.settings.quorum_loss_timeout_ms;
  options.commit_timeout_ms = cluster_.settings.commit_timeout_ms;
  options.open_groups_max = cluster_.settings.open_groups_max;
  options.allows_compression = FeatureGate(cluster_.data_dir, feature_level::kCompressedParts);
  return options;
}

Status ReplicatorProcess::EnsureReplicator() {
  if (replicator_ != nullptr) return OkStatus();
  if (volume_.reader == nullptr) {
    auto volume = OpenClusterVolume(cluster_, OptionsOfVolume(), /*remotely=*/false);
    reader_error_ = WithContext(volume.status(), "cannot read the volume yet");
    if (!volume.ok()) return OkStatus();
    volume_ = *std::move(volume);
  }
  ASSIGN_OR_RETURN(replicator_, Replicator::Start(
                                    {loop_, clock_, random_, *network_, *network_, *volume_.reader},
                                    {.settings = settings_,
                                     .volume = OptionsOfVolume(),
                                     .volume_id = volume_.id,
                                     .request_checkpoint = [this] { RequestCheckpoint(); }}));
  return OkStatus();
}

void ReplicatorProcess::RequestCheckpoint() {
  checkpoint_calls_.clear();
  // A daemon that misses the request has its next scheduled checkpoint.
  for (const AzConfig& az : cluster_.azs) {
    if (!cluster_.IsLocal(az)) continue;
    checkpoint_calls_.push_back(topology::ControlCallAsync(
        loop_, cluster_.StorageControlSocket(az.name), EncodeCommand(messages::CheckpointCommand{}),
        kCheckpointCallMs, [](auto) {}));
  }
}

void ReplicatorProcess::Serve(const std::string& request, const topology::ControlReply& reply) {
  const ReceivedCommand command(request);
  if (!command.name())
    return reply(Answer(InvalidArgument("expected a JSON object with the key \"cmd\"")));
  if (command.Is<messages::StatusCommand>()) return reply(Answer(OkStatus()));
  if (command.Is<messages::ReloadCommand>()) return reply(Answer(Reload()));
  const StatusOr<RoleChange> change = ParseRoleChange(command);
  if (!change.ok()) return reply(Answer(change.status()));
  if (replicator_ == nullptr) return reply(Answer(Unavailable("the replicator is starting")));
  replicator_->Change(*change, [this, reply](const Status& result) { reply(Answer(result)); });
}

std::string ReplicatorProcess::Answer(const Status& result) const {
  if (!result.ok()) return EncodeRefusal(result);
  if (replicator_ != nullptr) return replicator_->status().ToJson();
  return topology::ReplicatorStatus{.error = std::string(MessageOf(reader_error_))}.ToJson();
}

}  // namespace sixfold::storage::global
