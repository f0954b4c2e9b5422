#include "test/sim/control/sim_etcd.h"

#include "core/base/json_text.h"
#include "core/control/host/peers/etcd_client.h"

namespace sixfold::control {

using nlohmann::json;

StatusOr<std::string> SimEtcd::Handle(const std::string& path, const std::string& body) {
  ExpireLeases();
  json request = ParseJsonText(body);
  if (path == "/v3/kv/range") return FormatJson(Read(request));
  if (path == "/v3/lease/keepalive") {
    const auto lease = contents_.leases.find(request["ID"]);
    if (lease == contents_.leases.end()) return R"({"result":{}})";
    lease->second.renewed_ns = world_.now_ns();
    return fmt::format(R"({{"result":{{"TTL":"{}"}}}})", lease->second.ttl_s);
  }
  const bool grants = path == "/v3/lease/grant";
  if (full && (grants || request.contains("success")))
    return Unavailable("database space exceeded");
  if (!grants) return Transact(request);
  contents_.leases[std::to_string(++granted_leases_)] = {request["TTL"], world_.now_ns()};
  return fmt::format(R"({{"ID":"{}"}})", granted_leases_);
}

void SimEtcd::Restore(Contents contents) {
  contents_ = std::move(contents);
  for (auto& [id, lease] : contents_.leases) lease.renewed_ns = world_.now_ns();
}

void SimEtcd::ExpireLeases() {
  std::erase_if(contents_.leases, [this](const auto& lease) {
    if (world_.now_ns() < lease.second.renewed_ns + lease.second.ttl_s * sim::kSecond) return false;
    contents_.revision += std::erase_if(
        contents_.entries, [&](const auto& entry) { return entry.second.lease == lease.first; });
    return true;
  });
}

std::vector<std::string> SimEtcd::KeysIn(const json& range) const {
  const std::string first = *DecodeBase64(range.value("key", ""));
  const std::string end = *DecodeBase64(range.value("range_end", ""));
  std::vector<std::string> keys;
  for (const auto& [key, entry] : contents_.entries)
    if (key == first || (key > first && key < end)) keys.push_back(key);
  return keys;
}

json SimEtcd::Read(const json& range) const {
  json result = json::object();
  for (const std::string& key : KeysIn(range)) {
    json& entry = result["kvs"].emplace_back();
    entry["key"] = EncodeBase64(key);
    entry["value"] = contents_.entries.at(key).value;
    entry["mod_revision"] = std::to_string(contents_.entries.at(key).revision);
  }
  return result;
}

bool SimEtcd::Holds(const json& condition) const {
  const std::vector<std::string> keys = KeysIn(condition);
  if (condition.contains("create_revision")) return keys.empty();  // It is only compared with 0.
  const Entry entry = keys.empty() ? Entry() : contents_.entries.at(keys[0]);
  if (condition.contains("value")) return condition["value"] == entry.value;
  return condition.at("mod_revision") == std::to_string(entry.revision);
}

StatusOr<std::string> SimEtcd::Transact(json& request) {
  bool holds = true;
  for (const json& condition : request.at("compare")) holds &= Holds(condition);
  contents_.revision += holds && request.contains("success");
  json result;
  result["succeeded"] = holds;
  result["header"]["revision"] = std::to_string(contents_.revision);
  for (const json& step : request[holds ? "success" : "failure"]) {
    const json& operand = step.front();
    if (step.contains("request_range")) {
      result["responses"].emplace_back()["response_range"] = Read(operand);
    } else if (step.contains("request_delete_range")) {
      for (const std::string& key : KeysIn(operand)) contents_.entries.erase(key);
    } else {
      const std::string lease = operand.value("lease", "");
      if (!lease.empty() && !contents_.leases.contains(lease))
        return Unavailable("requested lease not found");
      contents_.entries[*DecodeBase64(operand.value("key", ""))] = {operand["value"],
                                                                    contents_.revision, lease};
    }
  }
  return FormatJson(result);
}

}  // namespace sixfold::control
