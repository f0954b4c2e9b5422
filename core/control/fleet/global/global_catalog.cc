#include "core/control/fleet/global/global_catalog.h"

#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr char kGlobalClusterKind[] = "global_cluster";
constexpr char kGlobalEndpointKind[] = "global_endpoint";

GlobalRecords ParseGlobalRecords(const Resources& stored) {
  GlobalRecords records;
  for (const auto& [uuid, text] : stored) {
    auto record = ParseGlobalRecord(text);
    if (record.ok()) {
      records[uuid] = *std::move(record);
    } else {
      log::Error("{}", MessageOf(record.status()));
    }
  }
  return records;
}

void MergeGlobalRecords(GlobalRecords& records, const GlobalRecords& received) {
  for (const auto& [uuid, record] : received)
    records.try_emplace(uuid, record).first->second.Merge(record);
}

}  // namespace

GlobalCatalog::GlobalCatalog(ResourceStore& store, std::function<void()> on_change)
    : store_(store), records_(ParseGlobalRecords(store.List(kGlobalClusterKind))) {
  store_.OnChange([this, on_change = std::move(on_change)] {
    records_ = ParseGlobalRecords(store_.List(kGlobalClusterKind));
    on_change();
  });
}

StatusOr<const GlobalRecord*> GlobalCatalog::Find(const std::string& id) const {
  if (!known()) return Unavailable("the records of the global clusters have not been read yet");
  std::vector<std::string> matches;
  for (const auto& [uuid, record] : records_)
    if (record.exists() && (record.settings.id == id || uuid == id)) matches.push_back(uuid);
  if (matches.size() == 1) return &records_.at(matches.front());
  if (matches.size() > 1)
    return FailedPrecondition(
        "partitioned regions have created several global clusters called {}. Use their UUIDs ({}) "
        "as IDs, and rename one with `sixfoldctl global modify UUID --rename NEW_ID`",
        id, fmt::join(matches, ", "));
  return NotFound("global cluster {} does not exist; see `sixfoldctl global list`", id);
}

StatusCallback GlobalCatalog::Track(StatusCallback done) {
  ++pending_changes_;
  return [this, done = std::move(done)](const Status& status) {
    --pending_changes_;
    done(status);
  };
}

void GlobalCatalog::Update(Change change, StatusCallback done) {
  const auto apply = [change = std::move(change)](Resources& stored) {
    GlobalRecords records = ParseGlobalRecords(stored);
    const GlobalRecords before = records;
    RETURN_IF_ERROR(change(records));
    for (const auto& [uuid, record] : records)
      if (!before.contains(uuid) || before.at(uuid) != record)
        stored[uuid] = EncodeGlobalRecord(record);
    return OkStatus();
  };
  store_.Update(kGlobalClusterKind, apply, Track(std::move(done)));
}

void GlobalCatalog::UpdateRecord(const std::string& uuid,
                                 std::function<Status(GlobalRecord&)> change, StatusCallback done) {
  const auto apply = [uuid, change = std::move(change)](GlobalRecords& records) {
    const auto found = records.find(uuid);
    if (found == records.end() || !found->second.exists())
      return NotFound("the global cluster does not exist in this region");
    return change(found->second);
  };
  Update(apply, std::move(done));
}

void GlobalCatalog::Merge(const GlobalRecords& received) {
  GlobalRecords merged = records_;
  MergeGlobalRecords(merged, received);
  if (merged == records_ || !known()) return;
  const auto apply = [received](GlobalRecords& records) {
    MergeGlobalRecords(records, received);
    return OkStatus();
  };
  Update(apply, LogGlobalChange);
}

std::string GlobalCatalog::EndpointOf(const std::string& uuid) const {
  const std::string* const text = store_.Find(kGlobalEndpointKind, uuid);
  const auto json = TryParseJsonText(text != nullptr ? *text : "0");
  return json.is_string() ? json.get<std::string>() : "";
}

void GlobalCatalog::SetEndpoint(const std::string& uuid, const std::string& address,
                                StatusCallback done) {
  const auto apply = [uuid, address](Resources& stored) {
    stored.erase(uuid);
    if (!address.empty()) stored[uuid] = FormatJson(nlohmann::json(address));
    return OkStatus();
  };
  store_.Update(kGlobalEndpointKind, apply, Track(std::move(done)));
}

void LogGlobalChange(const Status& status) {
  if (!status.ok()) log::Warning("cannot store a global cluster: {}", MessageOf(status));
}

}  // namespace sixfold::control
