#include "core/control/fleet/lifecycle/cluster_catalog.h"

#include <fmt/ranges.h>

#include "core/base/check.h"
#include "core/base/log.h"
#include "core/cluster/messages/json_struct.h"
#include "core/control/store/spec/host_record.h"
#include "core/control/store/spec/spec_catalog.h"
#include "core/control/store/spec/stored_spec.h"

namespace sixfold::control {
namespace {

constexpr char kHostProgressPrefix[] = "lifecycle/hosts/";
/// A removal cannot be undone, so it must outrank the changes that follow a rollback of the store.
constexpr uint64_t kRemovalGenerationStep = 1'000;
constexpr size_t kMaxRemovalWarnings = 100;

}  // namespace

ClusterCatalog::ClusterCatalog(StoreReplica& store, std::function<void()> on_change)
    : store_(store), ids_(ReadClusterIds(store)) {
  Load();
  store_.Watch(kSpecPrefix, [this] {
    ids_ = ReadClusterIds(store_);
    Load();
  });
  store_.Watch("lifecycle/", [this, on_change = std::move(on_change)] {
    Load();
    on_change();
  });
}

void ClusterCatalog::AddFirstCluster(const ClusterConfig& first) {
  first_ = {.id = first.id,
            .storage_id = first.storage_id(),
            .origin = kFileOrigin,
            .deletion_protection = true,
            .state = ClusterState::kAvailable,
            .has_run = true,
            .prepared_hosts = {first.this_host}};
  Load();
}

void ClusterCatalog::Load() {
  for (const auto& [host, text] : store_.List(kHostProgressPrefix))
    if (auto progress = ParseStruct<ProgressByVolume>(text, host); progress.ok())
      progress_[host] = *std::move(progress);
  for (const auto& [name, host] : ReadHostRecords(store_))
    if (host.departed) progress_.erase(name);
  CollectRemovalWarnings();
  auto stored = store_.List(kClusterRecordPrefix);
  if (first_) {
    stored.try_emplace(first_->storage_id, EncodeClusterRecord(*first_));
    ids_.try_emplace(first_->storage_id, first_->id);
  }
  std::set<std::string> present;
  for (const auto& [storage_id, text] : stored) {
    const std::string& id = ids_.try_emplace(storage_id, storage_id).first->second;
    if (id == kDefaultsId) continue;
    present.insert(id);
    auto record = ParseClusterRecord(storage_id, text);
    if (!record.ok()) {
      log::Error("{}; the cluster is left as it is", MessageOf(record.status()));
      continue;
    }
    record->id = id;
    if (first_ && record->origin == kFileOrigin) record->prepared_hosts = first_->prepared_hosts;
    AddProgress(records_[id] = *std::move(record));
  }
  std::erase_if(records_, [&](const auto& entry) { return !present.contains(entry.first); });
}

/// A host drops the progress of an erased record with its next report for any cluster.
void ClusterCatalog::CollectRemovalWarnings() {
  if (removal_warnings_.size() >= kMaxRemovalWarnings) removal_warnings_.clear();
  for (const auto& [host, by_volume] : progress_)
    for (const auto& [volume, progress] : by_volume)
      if (!progress.removal_warning.empty() || removal_warnings_.contains(volume))
        removal_warnings_[volume][host] = progress.removal_warning;
}

std::string ClusterCatalog::RemovalWarning(const std::string& volume) const {
  const auto found = removal_warnings_.find(volume);
  if (found == removal_warnings_.end()) return "";
  std::vector<std::string> warnings;
  for (const auto& [host, warning] : found->second)
    if (!warning.empty()) warnings.push_back(host.empty() ? warning : host + ": " + warning);
  return fmt::to_string(fmt::join(warnings, "; "));
}

void ClusterCatalog::AddProgress(ClusterRecord& record) const {
  for (const auto& [host, by_volume] : progress_) {
    const auto found = by_volume.find(record.volume);
    if (found == by_volume.end()) continue;
    const HostProgress& progress = found->second;
    if (progress.prepared) record.prepared_hosts.insert(host);
    if (progress.step == StepOf(record)) record.reports[host] = progress.problem;
    if (!progress.origin_warning.empty()) record.origin_warning = progress.origin_warning;
  }
}

const ClusterRecord* ClusterCatalog::Find(const std::string& id, const std::string& volume) const {
  const auto found = records_.find(id);
  return found != records_.end() && found->second.volume == volume ? &found->second : nullptr;
}

StoreReplica::Change ClusterCatalog::ChangeRecord(
    const std::string& id, const std::string& volume,
    std::function<Status(ClusterRecord& record)> modify) const {
  return [=, this](StoreTransaction& transaction) {
    if (Find(id, volume) == nullptr) return NotFound("cluster {} has been deleted", id);
    ClusterRecord record = records_.at(id);
    RETURN_IF_ERROR(modify(record));
    const std::string key = kClusterRecordPrefix + record.storage_id;
    const StoreEntry* const entry = store_.Find(key);
    const bool begins_removal = record.has_run && record.state == ClusterState::kDeleting &&
                                records_.at(id).state != record.state && entry != nullptr;
    transaction.Put(key, EncodeClusterRecord(record),
                    begins_removal ? entry->generation + kRemovalGenerationStep : 0);
    return OkStatus();
  };
}

StoreReplica::Change ClusterCatalog::ChangeProgress(
    const std::string& host, const std::string& volume,
    std::function<void(HostProgress& progress)> modify) const {
  return [=, this](StoreTransaction& transaction) {
    ProgressByVolume all = progress_.contains(host) ? progress_.at(host) : ProgressByVolume(), kept;
    modify(all[volume]);
    for (const auto& [id, record] : records_) kept.insert(all.extract(record.volume));
    PutProgress(transaction, host, kept);
    return OkStatus();
  };
}

StoreReplica::Change ClusterCatalog::Erase(const std::string& id, const std::string& volume) const {
  return [=, this](StoreTransaction& transaction) {
    if (Find(id, volume) == nullptr) return OkStatus();
    const std::string& storage_id = records_.at(id).storage_id;
    transaction.Delete(kClusterRecordPrefix + storage_id);
    if (records_.at(id).origin == kFileOrigin)
      return RenameSpec(store_, storage_id, kDefaultsId, transaction);
    transaction.Delete(kSpecPrefix + storage_id);
    transaction.ReleaseCluster(storage_id);
    return OkStatus();
  };
}

void ClusterCatalog::NameSingleHost(const StoreReplica& store, const std::string& host,
                                    StoreTransaction& transaction) {
  if (const StoreEntry* const progress = store.Find(kHostProgressPrefix))
    transaction.Put(kHostProgressPrefix + host, progress->value);
  transaction.Delete(kHostProgressPrefix);
}

void ClusterCatalog::PutRecord(StoreTransaction& transaction, const ClusterRecord& record) {
  transaction.Put(kClusterRecordPrefix + record.storage_id, EncodeClusterRecord(record));
}

void ClusterCatalog::PutProgress(StoreTransaction& transaction, const std::string& host,
                                 const ProgressByVolume& progress) {
  transaction.Put(kHostProgressPrefix + host, EncodeStruct(progress));
}

void StoreUpdater::Update(StoreReplica::Change change, StatusCallback done) {
  CHECK(!std::exchange(busy_, true));
  store_.Update(std::move(change),
                lifetime_.Guard([this, done = std::move(done)](const Status& status) {
                  busy_ = false;
                  if (done) done(status);
                }));
}

}  // namespace sixfold::control
