#include "core/cluster/topology/replicator.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/cluster/messages/command.h"
#include "core/cluster/topology/replication_json.h"

namespace sixfold::topology {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReplicatorPeer, name, addresses)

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

std::string ReplicatorStatus::ToJson() const { return EncodeSuccess(*this); }

StatusOr<ReplicatorStatus> ReplicatorStatus::FromJson(std::string_view reply) try {
  const auto json = ParseJsonText(reply);
  if (json.at("ok") != true) return StatusOfReply(std::string(reply), StatusCode::kUnknown);
  return json.get<ReplicatorStatus>();
} catch (const nlohmann::json::exception& error) {
  return InvalidArgument("invalid reply from the replicator: {}", error.what());
}

}  // namespace sixfold::topology
