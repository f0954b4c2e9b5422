#include "core/control/resources/etcd_document.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

/// Returns an integer field. etcd's JSON encodes integers as strings and omits zeros.
int64_t EtcdInteger(const nlohmann::json& json, const char* key) {
  return std::strtoll(json.value(key, "0").c_str(), nullptr, 10);
}

nlohmann::json HasRevision(const std::string& key, int64_t revision) {
  return {{"key", EncodeBase64(key)},
          {"target", "MOD"},
          {"result", "EQUAL"},
          {"mod_revision", std::to_string(revision)}};
}

nlohmann::json PutRequest(const std::string& key, const std::string& value) {
  return {{"request_put", {{"key", EncodeBase64(key)}, {"value", EncodeBase64(value)}}}};
}

std::string DocumentTransaction(const std::string& key, int64_t revision,
                                const StoredDocument::Write& write) {
  auto conditions = nlohmann::json::array({HasRevision(key, revision)});
  auto requests = nlohmann::json::array({PutRequest(key, write.text)});
  for (const auto& [id, volume] : write.claimed_clusters) {
    conditions.push_back(HasRevision("/sixfold/" + id + "/volume", 0));
    requests.push_back(PutRequest("/sixfold/" + id + "/volume", volume));
  }
  for (const std::string& id : write.released_clusters) {
    const nlohmann::json range{{"key", EncodeBase64("/sixfold/" + id + "/")},
                               {"range_end", EncodeBase64("/sixfold/" + id + "0")}};
    requests.push_back({{"request_delete_range", range}});
  }
  return FormatJson(nlohmann::json{{"compare", conditions}, {"success", requests}});
}

/// Returns the revision that a transaction created, or 0 if its conditions failed.
StatusOr<int64_t> WrittenRevision(const std::string& response) {
  try {
    const auto json = ParseJsonText(response);
    return json.value("succeeded", false) ? EtcdInteger(json.at("header"), "revision") : 0;
  } catch (const nlohmann::json::exception& error) {
    return Unavailable("etcd sent a malformed response: {}", error.what());
  }
}

}  // namespace

EtcdDocument::EtcdDocument(EventLoop& loop, const ClusterConfig& owner, Options options)
    : options_(std::move(options)),
      key_("/sixfold-" + options_.name + "/" + owner.id),
      client_(loop, owner) {
  timer_ = loop.Every(EtcdReadIntervalMs(owner) * 1000, [this] { Read(); });
  Read();
}

void EtcdDocument::Wake() {
  if (!failing_ && !queue_.empty()) Read();
}

void EtcdDocument::Read() {
  if (client_.busy()) return;
  const nlohmann::json request{{"key", EncodeBase64(key_)},
                               {"min_mod_revision", std::to_string(revision_ + 1)}};
  // A change that is queued after the request was sent needs a newer read.
  client_.Post("/v3/kv/range", FormatJson(request),
               [this, for_change = !queue_.empty()](const StatusOr<std::string>& response) {
                 const Status read = response.ok() ? OnRead(*response) : response.status();
                 if (!read.ok()) return FailQueuedChanges(read);
                 failing_ = false;
                 if (for_change) ApplyFirstChange();
                 Wake();
               });
}

Status EtcdDocument::OnRead(const std::string& response) {
  try {
    const auto json = ParseJsonText(response);
    // If etcd has lost the key or was restored to an older state, its revisions start over.
    if (EtcdInteger(json, "count") == 0 || EtcdInteger(json.at("header"), "revision") < revision_)
      revision_ = 0;
    for (const auto& entry : json.value("kvs", nlohmann::json::array())) {
      ASSIGN_OR_RETURN(const std::string text, DecodeBase64(entry.value("value", "")));
      RETURN_IF_ERROR(options_.load(text));
      revision_ = EtcdInteger(entry, "mod_revision");
      loaded_ = true;
    }
    if (!std::exchange(loaded_, true)) return options_.load("{}");
    return OkStatus();
  } catch (const nlohmann::json::exception& error) {
    return Unavailable("etcd sent a malformed response: {}", error.what());
  }
}

void EtcdDocument::ApplyFirstChange() {
  if (std::exchange(refused_revision_, std::nullopt) == revision_)
    return CompleteFirst(AlreadyExists(
        "another cluster that uses the same etcd already has this ID; choose another ID"));
  const StatusOr<std::optional<Write>> write = queue_.front().change();
  if (!write.ok() || !write->has_value()) return CompleteFirst(write.status());
  client_.Post("/v3/kv/txn", DocumentTransaction(key_, revision_, **write),
               [this, written = **write](const StatusOr<std::string>& response) {
                 if (!response.ok()) return FailQueuedChanges(response.status());
                 OnWritten(*response, written);
                 Wake();
               });
}

void EtcdDocument::OnWritten(const std::string& response, const Write& written) {
  const auto revision = WrittenRevision(response);
  if (!revision.ok()) return FailQueuedChanges(revision.status());
  if (*revision == 0) {
    refused_revision_ = revision_;
    return;
  }
  revision_ = *revision;
  written.on_stored();
  CompleteFirst(OkStatus());
}

void EtcdDocument::FailQueuedChanges(const Status& status) {
  failing_ = true;
  refused_revision_.reset();
  for (size_t left = queue_.size(); left > 0; --left)
    CompleteFirst(Unavailable("{} are unavailable: {}", options_.description, MessageOf(status)));
}

}  // namespace sixfold::control
