#include "core/control/store/spec/spec_catalog.h"

#include "core/base/json_struct.h"
#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr char kAppliedFileKey[] = "file/applied";

}  // namespace

std::vector<std::string> SpecCatalog::Ids() const {
  std::vector<std::string> ids;
  for (const auto& [id, value] : store_.List(kSpecPrefix)) ids.push_back(id);
  return ids;
}

StatusOr<StoredSpec> SpecCatalog::Read(const std::string& id) const {
  const StoreEntry* const entry = store_.Find(kSpecPrefix + id);
  if (entry == nullptr)
    return NotFound("cluster {} does not exist; see `sixfoldctl cluster list`", id);
  ASSIGN_OR_RETURN(StoredSpec stored,
                   ParseStruct<StoredSpec>(entry->value, "the spec of cluster " + id));
  if (stored.format <= StoredSpec::kFormat) return stored;
  return FailedPrecondition("a newer release has written the spec of cluster {}; upgrade this host",
                            id);
}

StatusOr<SpecCatalog::Cluster> SpecCatalog::Find(const std::string& id) const {
  const StoreEntry* const entry = store_.Find(kSpecPrefix + id);
  if (entry == nullptr) return Read(id).status();
  if (cache_[id].sealed != entry->sealed) {
    std::erase_if(cache_, [this](const auto& cached) {
      return store_.Find(kSpecPrefix + cached.first) == nullptr;
    });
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

StatusOr<Config> SpecCatalog::LastAppliedFile() const {
  ASSIGN_OR_RETURN(const auto text, state_.Get(kAppliedFileKey));
  if (!text) return NotFound("this host has not applied a configuration file");
  return ParseConfigText(*text, "the configuration file that was last applied");
}

void SpecCatalog::SetAppliedFile(const HostFile& file) {
  file_ = file;
  cache_.clear();
  if (state_.Get(kAppliedFileKey).value_or(std::nullopt) == file.text()) return;
  if (const Status stored = state_.Put(kAppliedFileKey, file.text()); !stored.ok())
    log::Warning("cannot record that {} has been applied: {}", file.path(), MessageOf(stored));
}

void PutSpec(StoreTransaction& transaction, const std::string& id, const StoredSpec& spec,
             uint64_t min_generation) {
  transaction.Put(kSpecPrefix + id, EncodeStruct(spec), min_generation);
}

}  // namespace sixfold::control
