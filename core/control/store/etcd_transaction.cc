#include "core/control/store/etcd_transaction.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

nlohmann::json EtcdRange(std::string key) {
  nlohmann::json range{{"key", EncodeBase64(key)}};
  if (key.ends_with('/')) {
    ++key.back();
    range["range_end"] = EncodeBase64(key);
  }
  return range;
}

nlohmann::json EtcdCondition(const std::string& key, const std::string& value) {
  if (value.empty()) return {{"key", EncodeBase64(key)}, {"target", "MOD"}, {"mod_revision", "0"}};
  return {{"key", EncodeBase64(key)}, {"target", "VALUE"}, {"value", EncodeBase64(value)}};
}

std::string EncodeEtcdTransaction(const EtcdTransaction& transaction) {
  auto json = nlohmann::json::object();
  for (const auto& [key, value] : transaction.expected)
    json["compare"].push_back(EtcdCondition(key, value));
  for (const auto& [key, value] : transaction.puts)
    json["success"].push_back(
        {{"request_put", {{"key", EncodeBase64(key)}, {"value", EncodeBase64(value)}}}});
  for (const std::string& key : transaction.deletes)
    json["success"].push_back({{"request_delete_range", EtcdRange(key)}});
  for (const std::string& key : transaction.otherwise_read)
    json["failure"].push_back({{"request_range", EtcdRange(key)}});
  return FormatJson(json);
}

StatusOr<EtcdResult> ParseEtcdResult(const std::string& response) try {
  nlohmann::json json = ParseJsonText(response);
  if (!json.contains("header")) return Unavailable("etcd sent a response without a header");
  EtcdResult result{.succeeded = json.value("succeeded", false)};
  for (nlohmann::json& part : json["responses"]) {
    for (const nlohmann::json& entry : part["response_range"]["kvs"]) {
      const auto key = DecodeBase64(entry.value("key", ""));
      const auto value = DecodeBase64(entry.value("value", ""));
      if (!key.ok() || !value.ok()) return Unavailable("etcd sent malformed base64");
      result.values[*key] = *value;
    }
  }
  return result;
} catch (const nlohmann::json::exception& error) {
  return Unavailable("etcd sent a malformed response: {}", error.what());
}

}  // namespace

void RunEtcdTransaction(EtcdApi& client, const EtcdTransaction& transaction,
                        ResultCallback<EtcdResult> done) {
  client.Post("/v3/kv/txn", EncodeEtcdTransaction(transaction),
              [done](const StatusOr<std::string>& response) {
                done(response.ok() ? ParseEtcdResult(*response) : response.status());
              });
}

}  // namespace sixfold::control
