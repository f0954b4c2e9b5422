#include "core/control/store/spec/spec_catalog.h"

#include <set>

#include "core/base/log.h"
#include "core/cluster/messages/json_struct.h"

namespace sixfold::control {
namespace {

constexpr char kAppliedFileKey[] = "file/applied";

}  // namespace

std::map<std::string, std::string> ReadClusterIds(const StoreReplica& store) {
  std::map<std::string, std::string> ids;
  for (const auto& [storage_id, text] : store.List(kSpecPrefix)) {
    const std::string id = NameOfEntry(TryParseJsonText(text));
    ids[storage_id] = id.empty() ? storage_id : id;
  }
  // Hosts that repair a store can bring together two clusters that were given the same ID.
  std::set<std::string> taken;
  for (auto& [storage_id, id] : ids)
    while (!taken.insert(id).second) id += "-duplicate";
  return ids;
}

SpecCatalog::SpecCatalog(StoreReplica& store, ControlState& state, HostFile file)
    : store_(store), state_(state), file_(std::move(file)), first_id_(file_.first().id) {
  LoadIds();
  store_.Watch(kSpecPrefix, [this] { LoadIds(); });
}

void SpecCatalog::LoadIds() {
  storage_ids_.clear();
  for (const auto& [storage_id, id] : ReadClusterIds(store_)) {
    storage_ids_[id] = storage_id;
    if (storage_id == file_.first().storage_id()) first_id_ = id;
  }
}

const StoreEntry* SpecCatalog::EntryOf(const std::string& id) const {
  const auto found = storage_ids_.find(id);
  return found == storage_ids_.end() ? nullptr : store_.Find(kSpecPrefix + found->second);
}

const std::string& SpecCatalog::default_id() const {
  return storage_ids_.contains(file_.first().id) ? file_.first().id : first_id_;
}

std::string SpecCatalog::NewStorageId(const std::string& id) const {
  constexpr size_t kMaxStemBytes = 58;
  std::string storage_id = id;
  for (int n = 2; store_.Find(kSpecPrefix + storage_id) != nullptr; ++n)
    storage_id = fmt::format("{}-{}", id.substr(0, kMaxStemBytes), n);
  return storage_id;
}

std::vector<std::string> SpecCatalog::Ids() const {
  std::vector<std::string> ids;
  for (const auto& [id, storage_id] : storage_ids_) ids.push_back(id);
  return ids;
}

StatusOr<StoredSpec> SpecCatalog::Read(const std::string& id) const {
  const StoreEntry* const entry = EntryOf(id);
  if (entry == nullptr)
    return NotFound("cluster {} does not exist; see `sixfoldctl cluster list`", id);
  ASSIGN_OR_RETURN(StoredSpec stored,
                   ParseStruct<StoredSpec>(entry->value, "the spec of cluster " + id));
  stored.SetIds(id, storage_ids_.at(id));
  if (stored.format <= StoredSpec::kFormat) return stored;
  return FailedPrecondition("a newer release has written the spec of cluster {}; upgrade this host",
                            id);
}

StatusOr<SpecCatalog::Cluster> SpecCatalog::Find(const std::string& id) const {
  const StoreEntry* const entry = EntryOf(id);
  if (entry == nullptr) return Read(id).status();
  if (cache_[id].sealed != entry->sealed) {
    std::erase_if(cache_, [this](const auto& cached) { return EntryOf(cached.first) == nullptr; });
    cache_[id] = {entry->sealed, Define(id, entry->generation)};
  }
  return cache_[id].cluster;
}

StatusOr<SpecCatalog::Cluster> SpecCatalog::Define(const std::string& id,
                                                   uint64_t generation) const {
  ASSIGN_OR_RETURN(StoredSpec stored, Read(id));
  ASSIGN_OR_RETURN(DefinedCluster cluster, file_.Define(id, std::move(stored)));
  cluster.generation = generation;
  return std::make_shared<const DefinedCluster>(std::move(cluster));
}

StatusOr<Config> ReadLastAppliedFile(const ControlState& state) {
  ASSIGN_OR_RETURN(const auto text, state.Get(kAppliedFileKey));
  if (!text) return NotFound("this host has not applied a configuration file");
  return ParseConfigText(*text, "the configuration file that was last applied");
}

void SpecCatalog::SetAppliedFile(const HostFile& file) {
  file_ = file;
  cache_.clear();
  if (state_.Get(kAppliedFileKey).value_or(std::nullopt) == file.text()) return;
  if (!state_.Put(kAppliedFileKey, file.text()).ok()) state_.PutLater(kAppliedFileKey, file.text());
}

void PutSpec(StoreTransaction& transaction, const std::string& id, const StoredSpec& spec,
             uint64_t min_generation) {
  transaction.Put(kSpecPrefix + (spec.storage_id.empty() ? id : spec.storage_id),
                  EncodeStruct(spec), min_generation);
}

Status RenameSpec(const StoreReplica& store, const std::string& storage_id, const std::string& id,
                  StoreTransaction& transaction) {
  const StoreEntry* const entry = store.Find(kSpecPrefix + storage_id);
  ASSIGN_OR_RETURN(auto stored,
                   ParseStruct<StoredSpec>(entry != nullptr ? entry->value : "", "the spec"));
  stored.SetIds(id, storage_id);
  PutSpec(transaction, id, stored);
  return OkStatus();
}

}  // namespace sixfold::control
