#include "core/cluster/topology/replicator.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::topology {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReplicatorPeer, name, addresses)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReplicationPosition, generation, lsn, commit_time_us)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SeedingProgress, copied_bytes, total_bytes)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(LostCommits, fork, bytes, commits, first_commit_time_us,
                                   last_commit_time_us)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(SecondaryStatus, name, connected, seeding, applied_lsn, lag_us,
                                   round_trip_us, log_bytes, sent_bytes, last_contact_us)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReplicatorStatus, role, state, generation, source, successor,
                                   error, durable_lsn, connected, position, source_lsn,
                                   last_contact_us, lag_us, received_bytes, secondaries)

std::string ReplicatorSettingsFile(const std::string& data_dir) {
  return data_dir + "/replicator.json";
}

std::string ReplicatorSocket(const std::string& data_dir) {
  return data_dir + "/run/replicator.sock";
}

const ReplicatorPeer* ReplicatorSettings::FindPeer(std::string_view peer_name) const {
  const auto found = std::ranges::find(peers, peer_name, &ReplicatorPeer::name);
  return found == peers.end() ? nullptr : &*found;
}

std::string ReplicatorSettings::ToJson() const {
  return FormatJsonLossy(
      nlohmann::json{
          {"global_id", global_id}, {"name", name}, {"listen", listen}, {"peers", peers}},
      2);
}

StatusOr<ReplicatorSettings> ReplicatorSettings::FromJson(std::string_view text) try {
  const auto json = ParseJsonText(text);
  ReplicatorSettings settings;
  json.at("global_id").get_to(settings.global_id);
  json.at("name").get_to(settings.name);
  json.at("listen").get_to(settings.listen);
  json.at("peers").get_to(settings.peers);
  for (const ReplicatorPeer& peer : settings.peers) {
    if (peer.addresses.empty()) return InvalidArgument("the peer {} has no address", peer.name);
  }
  return settings;
} catch (const nlohmann::json::exception& error) {
  return InvalidArgument("invalid replicator settings: {}", error.what());
}

std::string ReplicatorStatus::ToJson() const {
  nlohmann::json json = *this;
  json["ok"] = true;
  if (seeding) json["seeding"] = *seeding;
  if (fork) json["fork"] = *fork;
  if (loss) json["loss"] = *loss;
  return FormatJsonLossy(json);
}

StatusOr<ReplicatorStatus> ReplicatorStatus::FromJson(std::string_view reply) try {
  const auto json = ParseJsonText(reply);
  if (json.at("ok") != true) {
    const int code = json.value("code", 0);
    return Status(code == 0 ? StatusCode::kUnknown : static_cast<StatusCode>(code),
                  json.at("error").get<std::string>());
  }
  auto status = json.get<ReplicatorStatus>();
  if (json.contains("seeding")) status.seeding = json["seeding"].get<SeedingProgress>();
  if (json.contains("fork")) status.fork = json["fork"].get<ReplicationPosition>();
  if (json.contains("loss")) status.loss = json["loss"].get<LostCommits>();
  return status;
} catch (const nlohmann::json::exception& error) {
  return InvalidArgument("invalid reply from the replicator: {}", error.what());
}

}  // namespace sixfold::topology
