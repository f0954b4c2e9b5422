#include "core/control/host/etcd/etcd_membership.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {

StatusOr<std::vector<EtcdPeer>> ParseEtcdPeers(const std::string& reply) try {
  const nlohmann::json json = ParseJsonText(reply);
  std::vector<EtcdPeer> peers;
  for (const nlohmann::json& member : json.at("members"))
    peers.push_back({member.at("ID"), member.value("name", ""), member.at("peerURLs").at(0),
                     member.value("isLearner", false)});
  return peers;
} catch (const nlohmann::json::exception& error) {
  return Unavailable("etcd sent a malformed list of members: {}", error.what());
}

StatusOr<std::vector<std::string>> FindAlarmsToClear(const std::string& reply,
                                                     const std::vector<EtcdPeer>& peers,
                                                     const std::string& own_id) try {
  std::vector<std::string> ids;
  for (const nlohmann::json& alarm :
       ParseJsonText(reply).value("alarms", nlohmann::json::array())) {
    const std::string id = alarm.value("memberID", "0");
    const bool is_removed = !std::ranges::contains(peers, id, &EtcdPeer::id);
    if (alarm.value("alarm", "") == "NOSPACE" && (id == own_id || is_removed)) ids.push_back(id);
  }
  return ids;
} catch (const nlohmann::json::exception& error) {
  return Unavailable("etcd sent a malformed list of alarms: {}", error.what());
}

EtcdStep NextEtcdStep(const std::vector<EtcdPeer>& peers, const std::string& name,
                      const std::string& url, bool has_data) {
  const auto own = std::ranges::find_if(
      peers, [&](const EtcdPeer& peer) { return peer.name == name || peer.url == url; });
  if (own == peers.end()) return {has_data ? EtcdStep::kDiscardData : EtcdStep::kAddLearner};
  const bool has_started = !own->name.empty() || !own->is_learner;
  if (own->url != url || (has_started && !has_data)) return {EtcdStep::kRemove, own->id};
  if (has_data) return own->is_learner ? EtcdStep{EtcdStep::kPromote, own->id} : EtcdStep();

  std::string initial_cluster = name + "=" + url;
  for (const EtcdPeer& peer : peers)
    if (peer.id != own->id) initial_cluster += "," + peer.name + "=" + peer.url;
  return {EtcdStep::kStart, initial_cluster};
}

}  // namespace sixfold::control
