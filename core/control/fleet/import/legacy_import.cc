#include "core/control/fleet/import/legacy_import.h"

#include <set>

#include "core/base/disk/file_system.h"
#include "core/base/disk/text_file.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/fleet/lifecycle/cluster_catalog.h"
#include "core/control/fleet/lifecycle/cluster_directories.h"
#include "core/control/fleet/lifecycle/cluster_record.h"
#include "core/control/store/operations/operation_record.h"
#include "core/control/store/resources/resource_store.h"
#include "core/control/store/spec/host_record.h"
#include "core/control/store/spec/spec_merge.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kLegacyRetryUs = 200'000;
constexpr char kLegacyRevisionKey[] = "configuration/applied";

/// Returns the applied revision with its member "record" parsed, or null.
nlohmann::json ReadLegacyRevision(const ControlState& state) {
  auto json = TryParseJsonText(state.Get(kLegacyRevisionKey).value_or("").value_or(""));
  if (!MemberOf(json, "record").is_string()) return nullptr;
  json["record"] = TryParseJsonText(json["record"].get<std::string>());
  return json["record"].is_object() ? json : nullptr;
}

/// Gives the storage nodes of `host` the mounts that they have in `own`, a list like `nodes`.
void TakeMountsOfHost(const std::string& host, const SpecValue& own, SpecValue& nodes) {
  for (SpecValue& node : nodes) {
    const SpecValue& entry = MemberOf(own, NameOfEntry(node));
    if (MemberOf(entry, "host") == host) node["mounts"] = entry["mounts"];
    if (node.contains("nodes")) TakeMountsOfHost(host, MemberOf(entry, "nodes"), node["nodes"]);
  }
}

}  // namespace

std::optional<StoredSpec> LegacyRevision(const ControlState& state, const std::string& id) {
  const nlohmann::json json = ReadLegacyRevision(state);
  if (json.is_null()) return std::nullopt;
  const auto latest =
      ParseConfigText(DecodeBase64(json["record"].value("section", "")).value_or(""), "");
  const auto file = ParseConfigText(DecodeBase64(json.value("file_section", "")).value_or(""), "");
  if (!latest.ok() || !file.ok()) return std::nullopt;
  return StoredSpec{.spec = SpecInFile(*latest, id), .applied_file = SpecInFile(*file, id)};
}

void LegacyImport::Read(std::function<void()> done) {
  if (!first_.is_multi_host()) return done();
  if (!etcd_) etcd_.emplace(loop_, first_);
  const std::string clusters = EtcdKey("clusters"), resources = EtcdKey("resources");
  const EtcdTransaction read{.expected = {{clusters, ""}, {resources, ""}},
                             .otherwise_read = {clusters, resources}};
  RunEtcdTransaction(*etcd_, read, [this, done](const StatusOr<EtcdResult>& result) {
    if (!result.ok()) {
      retry_ = loop_.After(kLegacyRetryUs, [this, done] { Read(done); });
      return;
    }
    in_etcd_ = result->values;
    done();
  });
}

StatusOr<std::string> LegacyImport::Document(const std::string& name) const {
  if (in_etcd_.contains(EtcdKey(name))) return in_etcd_.at(EtcdKey(name));
  ASSIGN_OR_RETURN(const auto text, state_.Get(name));
  return text.value_or("{}");
}

Status LegacyImport::AddTo(StoreTransaction& transaction) try {
  std::map<std::string, std::string> volumes;  // By cluster ID.
  for (const auto& [id, text] : specs_.store().List(kClusterRecordPrefix))
    volumes[id] = ParseJsonText(text).at("volume");
  if (specs_.Ids().empty()) {
    imports_documents_ = true;
    ASSIGN_OR_RETURN(const std::string resources, Document("resources"));
    RETURN_IF_ERROR(ResourceStore::Import(resources, transaction));
    RETURN_IF_ERROR(ImportRecords(transaction, volumes));
    ImportRemovedHosts(transaction);
  }
  for (const auto& [id, volume] : volumes)
    RETURN_IF_ERROR(
        WithContext(ImportFile(id, volume, transaction), "cannot import cluster " + id));
  return OkStatus();
} catch (const nlohmann::json::exception& error) {
  return Corrupt("cannot import the records of the run-time clusters: {}", error.what());
}

Status LegacyImport::ImportRecords(StoreTransaction& transaction,
                                   std::map<std::string, std::string>& volumes) const {
  ASSIGN_OR_RETURN(const std::string text, Document("clusters"));
  const nlohmann::json records = ParseJsonText(text);
  std::map<std::string, ClusterCatalog::ProgressByVolume> progress;  // By host.
  for (const auto& [id, json] : records.items()) {
    ASSIGN_OR_RETURN(const ClusterRecord record, ParseClusterRecord(id, FormatJson(json)));
    ClusterCatalog::PutRecord(transaction, record);
    volumes[id] = record.volume;
    for (const nlohmann::json& host : json.at("prepared_hosts"))
      progress[host][record.volume].prepared = true;
  }
  for (const auto& [host, by_volume] : progress)
    ClusterCatalog::PutProgress(transaction, host, by_volume);
  return OkStatus();
}

void LegacyImport::ImportRemovedHosts(StoreTransaction& transaction) const {
  nlohmann::json record = ReadLegacyRevision(state_)["record"];
  for (const auto& [name, time] : record["removed_s"].items())
    PutHostRecord(transaction, name,
                  {.departed = record["departed"].get<std::set<std::string>>().contains(name),
                   .removed_s = time});
}

Status LegacyImport::ImportFile(const std::string& id, const std::string& volume,
                                StoreTransaction& transaction) const {
  const std::string path = RuntimeConfigFile(first_, id);
  ASSIGN_OR_RETURN(const bool exists, PathExists(path));
  if (!exists || HoldsOtherVolume(first_, id, volume)) return OkStatus();
  ASSIGN_OR_RETURN(const Config file, LoadConfig(path, MissingPassword::kIgnore));
  if (file.text.starts_with(kGeneratedFileHeader)) return OkStatus();
  RETURN_IF_ERROR(UpdateTextFile(path + ".imported", file.text));
  const ClusterSpec own = SpecInFile(file, id);
  StoredSpec stored = specs_.Read(id).value_or(StoredSpec{.spec = own, .volume = volume});
  if (const std::string& password = file.clusters[0].master_password;
      password != first_.master_password)
    stored.master_password = password;
  // Where the files of the hosts contradict each other, the one that was imported first wins.
  StoredSpec joined = stored;
  joined.spec = MergeSpecs({}, stored.spec, own).spec;
  if (const auto valid = specs_.file().Define(id, joined); valid.ok()) stored = joined;
  SpecValue azs = joined.spec["azs"];
  TakeMountsOfHost(first_.this_host, own["azs"], azs);
  stored.spec.Set("azs", azs);
  stored.applied_file = stored.spec;
  if (const auto changed = CompareSpecs(own, stored.spec); !changed.empty())
    log::Warning(
        "cluster {}: the files of the hosts differed in: {}. The file of this host is kept as "
        "{}.imported",
        id, DescribePaths(changed), path);
  PutSpec(transaction, id, stored);
  return OkStatus();
}

void LegacyImport::Finish() {
  const auto report = [](const Status& deleted) {
    if (!deleted.ok())
      log::Warning("cannot delete the imported, unencrypted records: {}", MessageOf(deleted));
  };
  KeyStore::Changes deletions;
  for (const char* key : {"clusters", "resources", "configuration/key", kLegacyRevisionKey})
    deletions.emplace_back(key, std::nullopt);
  report(state_.Write(deletions));
  if (!imports_documents_ && !in_etcd_.empty())
    log::Warning(
        "another host has imported {} already. Any later changes by hosts with the former release "
        "remain there, and are not in effect",
        in_etcd_.begin()->first);
  if (!etcd_ || !imports_documents_) return;
  RunEtcdTransaction(
      *etcd_, {.deletes = {EtcdKey("clusters"), EtcdKey("resources"), EtcdKey("configuration")}},
      [report](const auto& result) { report(result.status()); });
}

Status MoveDeploymentOperations(ControlState& from, ControlState& to) {
  ASSIGN_OR_RETURN(const auto operations, from.List("operation/"));
  for (const auto& [id, text] : operations) {
    const std::string kind = ParseOperation(text).value_or(OperationRecord()).kind;
    if (!kind.ends_with("_cluster") && !kind.starts_with("restore") && kind != "clone" &&
        !kind.starts_with("global"))
      continue;
    RETURN_IF_ERROR(to.Put("operation/" + id, text));
    RETURN_IF_ERROR(from.Delete("operation/" + id));
  }
  return OkStatus();
}

}  // namespace sixfold::control
