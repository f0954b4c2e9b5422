#include "core/control/store/resources/blue_green_record.h"

#include "core/base/log.h"

namespace sixfold::control {

NLOHMANN_JSON_SERIALIZE_ENUM(BlueGreenState, {{BlueGreenState::kCreating, "creating"},
                                              {BlueGreenState::kAvailable, "available"},
                                              {BlueGreenState::kSwitching, "switching"},
                                              {BlueGreenState::kMoving, "moving"},
                                              {BlueGreenState::kDeleting, "deleting"}})
JSON_STRUCT(Switchover) { JSON_REQUIRED(term, timeout_s, failure, is_complete, warnings); }
JSON_STRUCT(BlueGreenRecord) {
  JSON_REQUIRED(id, name, created_us, tags, blue, green, password, state, term, green_is_production,
                switchover, deletes_green);
  JSON_OPTIONAL(has_outdated_hosts);
}

std::string_view ToString(BlueGreenState state) {
  constexpr std::string_view kNames[] = {"creating", "available", "switching", "moving",
                                         "deleting"};
  return kNames[static_cast<size_t>(state)];
}

messages::BlueGreenRoles BlueGreenRecord::Roles() const {
  return {id, term, production(), standby(), state == BlueGreenState::kMoving, password};
}

Status BlueGreenDeploymentNotFound(const std::string& name) {
  return NotFound("blue/green deployment {} does not exist; see `sixfoldctl blue-green list`",
                  name);
}

Status CheckNotInBlueGreen(const StoreReplica& store, const std::string& id,
                           const std::string& storage_id) {
  for (const auto& [key, text] : store.List(kBlueGreenPrefix)) {
    const auto record = ParseStruct<BlueGreenRecord>(text, "its record");
    if (record.ok() && record->HasMember(storage_id) && record->state != BlueGreenState::kDeleting)
      return FailedPrecondition(
          "cluster {0} is in blue/green deployment {1}; end that first with `sixfoldctl blue-green "
          "delete {1}`",
          id, record->name);
  }
  return OkStatus();
}

BlueGreenCatalog::BlueGreenCatalog(StoreReplica& store, std::function<void()> on_change)
    : store_(store) {
  store_.Watch(kBlueGreenPrefix, [this, on_change = std::move(on_change)] {
    Load();
    on_change();
  });
  Load();
}

void BlueGreenCatalog::Load() {
  records_.clear();
  for (const auto& [id, text] : store_.List(kBlueGreenPrefix)) {
    auto record = ParseStruct<BlueGreenRecord>(text, "its record");
    if (record.ok())
      records_[id] = *std::move(record);
    else
      log::Error("ignoring blue/green deployment {}: {}", id, MessageOf(record.status()));
  }
}

const BlueGreenRecord* BlueGreenCatalog::Find(const std::string& id_or_name) const {
  if (records_.contains(id_or_name)) return &records_.at(id_or_name);
  for (const auto& [id, record] : records_)
    if (record.name == id_or_name) return &record;
  return nullptr;
}

const BlueGreenRecord* BlueGreenCatalog::FindByMember(const std::string& storage_id) const {
  for (const auto& [id, record] : records_)
    if (record.HasMember(storage_id)) return &record;
  return nullptr;
}

StoreReplica::Change BlueGreenCatalog::Add(const BlueGreenRecord& record) const {
  return [this, record](StoreTransaction& transaction) {
    if (Find(record.name) != nullptr)
      return AlreadyExists("blue/green deployment {} already exists; choose another name",
                           record.name);
    for (const BlueGreenMember& member : {record.blue, record.green}) {
      if (const BlueGreenRecord* const other = FindByMember(member.storage_id))
        return FailedPrecondition(
            "the cluster is already in blue/green deployment {0}; end that with `sixfoldctl "
            "blue-green delete {0}`",
            other->name);
    }
    transaction.Put(kBlueGreenPrefix + record.id, EncodeStruct(record));
    return OkStatus();
  };
}

StoreReplica::Change BlueGreenCatalog::ChangeRecord(const std::string& id, Modify modify) const {
  return [this, id, modify = std::move(modify)](StoreTransaction& transaction) {
    if (!records_.contains(id)) return BlueGreenDeploymentNotFound(id);
    BlueGreenRecord record = records_.at(id);
    RETURN_IF_ERROR(modify(record, transaction));
    transaction.Put(kBlueGreenPrefix + id, EncodeStruct(record));
    return OkStatus();
  };
}

StoreReplica::Change BlueGreenCatalog::Advance(const BlueGreenRecord& seen, Modify modify) const {
  return ChangeRecord(seen.id, [state = seen.state, term = seen.term, modify = std::move(modify)](
                                   BlueGreenRecord& record, StoreTransaction& transaction) {
    if (record.state == state && record.term == term) return modify(record, transaction);
    return Aborted("blue/green deployment {} has changed in the meantime; try again", record.name);
  });
}

StoreReplica::Change BlueGreenCatalog::Erase(const std::string& id) {
  return [id](StoreTransaction& transaction) {
    transaction.Delete(kBlueGreenPrefix + id);
    return OkStatus();
  };
}

}  // namespace sixfold::control
