#include "core/server/session/session_resources.h"

#include "core/engine/exec/handler.h"
#include "core/engine/txn/lock/instance_lock.h"
#include "core/engine/txn/lock/table_locks.h"
#include "core/engine/txn/state/temporary_tables.h"

namespace sixfold::server {

SessionResources::SessionResources() = default;

SessionResources::~SessionResources() = default;

bool SessionResources::HasLockedTables() const {
  return table_locks_ != nullptr && table_locks_->scope() == txn::TableLocks::Scope::kNamed;
}

void SessionResources::ReleaseTableLocks() {
  if (table_locks_ != nullptr) table_locks_->Release();
  table_locks_.reset();
}

void SessionResources::set_backup_lock(std::unique_ptr<txn::InstanceLock> lock) {
  backup_lock_ = std::move(lock);
}

void SessionResources::set_handlers(std::unique_ptr<exec::Handlers> handlers) {
  handlers_ = std::move(handlers);
}

txn::TemporaryTables& SessionResources::temporary_tables() {
  if (temporary_tables_ == nullptr) temporary_tables_ = std::make_unique<txn::TemporaryTables>();
  return *temporary_tables_;
}

bool SessionResources::HasTemporaryTable(std::string_view schema, std::string_view table) const {
  return temporary_tables_ != nullptr && temporary_tables_->Find(schema, table) != nullptr;
}

void SessionResources::CompactTemporaryTables() {
  if (temporary_tables_ != nullptr) temporary_tables_->Compact();
}

bool SessionResources::empty() const {
  return backup_lock_ == nullptr && table_locks_ == nullptr &&
         (handlers_ == nullptr || handlers_->empty()) &&
         (temporary_tables_ == nullptr || temporary_tables_->empty());
}

void SessionResources::ReleaseAll() {
  backup_lock_.reset();
  handlers_.reset();
  ReleaseTableLocks();
  temporary_tables_.reset();
}

}  // namespace sixfold::server
