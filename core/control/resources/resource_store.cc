#include "core/control/resources/resource_store.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"

namespace sixfold::control {
namespace {

/// Operators may write annotations. They must not be able to fill the store, because it needs room
/// to record the revocation of a key.
constexpr size_t kMaxAnnotationBytes = ResourceStore::kMaxBytes / 4;

/// Returns the number of bytes that the annotations of all kinds take in the stored document.
size_t StoredAnnotationBytes(const nlohmann::ordered_json& document) {
  size_t bytes = 0;
  for (auto kind = document.begin(); kind != document.end(); ++kind)
    if (kind.key().starts_with("annotation/"))
      bytes +=
          FormatJson(nlohmann::ordered_json(kind.key())).size() + FormatJson(kind.value()).size();
  return bytes;
}

}  // namespace

ResourceStore::ResourceStore(EventLoop& loop, const ClusterConfig& owner, ControlState& state)
    : document_(StoredDocument::Open(loop, owner, state,
                                     {"resources", "the parameter groups, keys and secrets",
                                      [this](const std::string& text) { return Load(text); }})) {}

const Resources& ResourceStore::List(const std::string& kind) const {
  const auto found = kinds_.find(kind);
  return found == kinds_.end() ? none_ : found->second;
}

const std::string* ResourceStore::Find(const std::string& kind, const std::string& name) const {
  const Resources& records = List(kind);
  const auto found = records.find(name);
  return found == records.end() ? nullptr : &found->second;
}

void ResourceStore::Refresh(StatusCallback done) {
  document_->Update([] { return std::optional<StoredDocument::Write>(); }, std::move(done));
}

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
  document_->Update(
      [this, kind, writes,
       change = std::move(change)]() -> StatusOr<std::optional<StoredDocument::Write>> {
        Kinds changed = kinds_;
        RETURN_IF_ERROR(change(changed[kind]));
        if (changed[kind].empty()) changed.erase(kind);
        *writes |= changed != kinds_;
        return WriteOf(std::move(changed));
      },
      [this, writes, done = std::move(done)](const Status& status) {
        if (done == nullptr) return;
        if (!status.ok() || !*writes || announce_ == nullptr) return done(status);
        announce_([done] { done(OkStatus()); });
      });
}

StatusOr<std::optional<StoredDocument::Write>> ResourceStore::WriteOf(Kinds changed) {
  if (changed == kinds_) return std::optional<StoredDocument::Write>();
  std::string text;
  try {
    auto json = nlohmann::ordered_json::object();
    for (const auto& [kind, records] : changed)
      for (const auto& [name, record] : records)
        json[kind][name] = ParseJsonText<nlohmann::ordered_json>(record);
    text = FormatJson(json);
    if (StoredAnnotationBytes(json) > kMaxAnnotationBytes)
      return FailedPrecondition(
          "all annotations together, such as subnet groups, may take at most {} bytes; delete some "
          "of them first",
          kMaxAnnotationBytes);
  } catch (const nlohmann::json::exception& error) {
    return InvalidArgument("the record is not valid JSON: {}", error.what());
  }
  if (text.size() > kMaxBytes)
    return FailedPrecondition(
        "the records that belong to no cluster, such as parameter groups and secrets, would exceed "
        "{} bytes; delete some of them first",
        kMaxBytes);
  return std::optional(StoredDocument::Write{
      std::move(text), [this, changed = std::move(changed)] { SetKinds(changed); }});
}

Status ResourceStore::Load(const std::string& text) {
  const auto json = TryParseJsonText<nlohmann::ordered_json>(text);
  if (!json.is_object()) return Corrupt("the stored document is not a JSON object");
  Kinds kinds;
  for (const auto& [kind, records] : json.items())
    for (const auto& [name, record] : records.items()) kinds[kind][name] = FormatJson(record);
  SetKinds(std::move(kinds));
  return OkStatus();
}

void ResourceStore::SetKinds(Kinds kinds) {
  known_ = true;
  ++version_;
  kinds_ = std::move(kinds);
  for (const auto& callback : on_change_) callback();
}

}  // namespace sixfold::control
