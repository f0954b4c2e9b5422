#include "core/control/store/resources/resource_store.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

constexpr char kResourcePrefix[] = "resources/";
/// Operators may write annotations, so those get less room.
constexpr size_t kMaxAnnotationBytes = StoreEntry::kMaxBytes / 4;

std::string KeyOfKind(const std::string& kind) {
  return kResourcePrefix + kind.substr(0, kind.find('/'));
}

Status PutResources(const StoreReplica& store, const std::string& kind, const Resources& records,
                    StoreTransaction& transaction) try {
  const StoreEntry* const entry = store.Find(KeyOfKind(kind));
  auto family = ParseJsonText<nlohmann::ordered_json>(entry != nullptr ? entry->value : "{}");
  family.erase(kind);
  for (const auto& [name, record] : records)
    family[kind][name] = ParseJsonText<nlohmann::ordered_json>(record);
  std::string text = FormatJson(family);
  if (kind.starts_with("annotation/") && text.size() > kMaxAnnotationBytes)
    return FailedPrecondition(
        "all annotations together, such as subnet groups, may take at most {} bytes; delete some "
        "of them first",
        kMaxAnnotationBytes);
  transaction.Put(KeyOfKind(kind), std::move(text));
  return OkStatus();
} catch (const nlohmann::json::exception& error) {
  return InvalidArgument("the record is not valid JSON: {}", error.what());
}

}  // namespace

ResourceStore::ResourceStore(StoreReplica& store) : store_(store) {
  store_.Watch(kResourcePrefix, [this] { Load(); });
  Load();
}

Status ResourceStore::Import(const std::string& document, StoreTransaction& transaction) {
  const auto json = TryParseJsonText<nlohmann::ordered_json>(document);
  if (!json.is_object())
    return Corrupt("the stored parameter groups, keys and secrets are corrupt");
  std::map<std::string, nlohmann::ordered_json> families;
  for (const auto& [kind, records] : json.items()) families[KeyOfKind(kind)][kind] = records;
  for (const auto& [key, family] : families) transaction.Put(key, FormatJson(family));
  return OkStatus();
}

const Resources& ResourceStore::List(const std::string& kind) const {
  const auto found = kinds_.find(kind);
  return found == kinds_.end() ? none_ : found->second;
}

const std::string* ResourceStore::Find(const std::string& kind, const std::string& name) const {
  const Resources& records = List(kind);
  const auto found = records.find(name);
  return found == records.end() ? nullptr : &found->second;
}

void ResourceStore::Refresh(StatusCallback done) { store_.Refresh(std::move(done)); }

void ResourceStore::Create(const std::string& kind, const std::string& name,
                           const std::string& json, StatusCallback done) {
  const auto create = [kind, name, json](Resources& records) {
    if (records.emplace(name, json).second) return OkStatus();
    return AlreadyExists("{} {} already exists", kind, name);
  };
  Update(kind, create, std::move(done));
}

void ResourceStore::Put(const std::string& kind, const std::string& name, const std::string& json,
                        StatusCallback done) {
  const auto put = [name, json](Resources& records) {
    records[name] = json;
    return OkStatus();
  };
  Update(kind, put, std::move(done));
}

void ResourceStore::Delete(const std::string& kind, const std::string& name, StatusCallback done) {
  const auto erase = [kind, name](Resources& records) {
    return records.erase(name) != 0 ? OkStatus() : NotFound("{} {} does not exist", kind, name);
  };
  Update(kind, erase, std::move(done));
}

void ResourceStore::Update(const std::string& kind,
                           std::function<Status(Resources& records)> change, StatusCallback done) {
  const auto writes = std::make_shared<bool>(false);
  store_.Update(
      [this, kind, writes, change = std::move(change)](StoreTransaction& transaction) {
        Resources records = List(kind);
        RETURN_IF_ERROR(change(records));
        if (records == List(kind)) return OkStatus();
        *writes = true;
        return PutResources(store_, kind, records, transaction);
      },
      [this, writes, done = std::move(done)](const Status& status) {
        if (done == nullptr) return;
        if (!status.ok() || !*writes || announce_ == nullptr) return done(status);
        announce_([done] { done(OkStatus()); });
      });
}

/// This host's copy of the store is not used, because it may contain a revoked key or the former
/// role of a cluster.
void ResourceStore::Load() {
  if (!store_.known()) return;
  kinds_.clear();
  for (const auto& [family, text] : store_.List(kResourcePrefix)) {
    const auto json = TryParseJsonText<nlohmann::ordered_json>(text);
    for (const auto& [kind, records] : json.items())
      for (const auto& [name, record] : records.items()) kinds_[kind][name] = FormatJson(record);
  }
  ++version_;
  for (const auto& callback : on_change_) callback();
}

}  // namespace sixfold::control
