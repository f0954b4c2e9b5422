#include "core/engine/txn/catalog/catalog_cache.h"

#include <algorithm>

#include "core/base/blocking.h"
#include "core/base/memory_account.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::txn {
namespace {
constexpr uint64_t kApplyTimeoutUs = 10'000'000;
}

Lsn CatalogCache::CatalogLsn() const {
  return std::max(reader_.Progress().catalog, Lsn(own_change_.load(std::memory_order_acquire)));
}

void CatalogCache::RecordChange(Lsn lsn) {
  uint64_t seen = own_change_.load(std::memory_order_relaxed);
  while (seen < lsn.value() &&
         !own_change_.compare_exchange_weak(seen, lsn.value(), std::memory_order_release)) {
  }
}

std::unique_ptr<storage::ReadView> CatalogCache::OpenFreshView() {
  const Lsn catalog = CatalogLsn();
  storage::VolumeProgress progress = reader_.Progress();
  if (progress.applied < catalog) {
    BlockingScope blocking;
    if (!reader_.WaitApplied(catalog, kApplyTimeoutUs)) {
      throw SqlError(ErrorCode::kUnknownError, "HY000",
                     "storage: cannot read the catalog: timed out waiting for this instance to "
                     "apply the latest catalog change");
    }
    progress = reader_.Progress();
  }
  // The wait may have been satisfied by a different AZ than the one that Progress() describes. A
  // view at the awaited LSN then opens in that AZ.
  auto view = reader_.OpenView(std::max(progress.applied, catalog));
  if (!view.ok()) ThrowStorageError(view.status());
  return std::move(view).value();
}

std::shared_ptr<CatalogCache::Generation> CatalogCache::Current() {
  const Lsn catalog = CatalogLsn();
  MutexLock lock(mutex_);
  if (current_ == nullptr || current_->catalog < catalog) {
    current_ = std::make_shared<Generation>();
    current_->catalog = catalog;
  }
  return current_;
}

template <typename T, typename Load>
CachedDefinition<T> CatalogCache::Find(Definitions<T> Generation::*map, std::string_view key,
                                       Load load) {
  const std::shared_ptr<Generation> generation = Current();
  {
    MutexLock lock(generation->mutex);
    const auto it = ((*generation).*map).find(key);
    if (it != ((*generation).*map).end()) return it->second;
  }
  const SharedWorkScope for_instance;
  const std::unique_ptr<storage::ReadView> view = OpenFreshView();
  CatalogReader reader(*view, nullptr);
  CachedDefinition<T> loaded;
  loaded.definition = load(reader, &loaded.row_lsn);
  // If the catalog has changed during the load, return the definition but do not cache it.
  if (CatalogLsn() == generation->catalog) {
    MutexLock lock(generation->mutex);
    // Limit the cached misses, because clients can look up any number of names that do not exist.
    constexpr size_t kMaxEntriesWithMisses = 20'000, kMaxMissKeyBytes = 512;
    Definitions<T>& definitions = (*generation).*map;
    if (loaded.definition != nullptr ||
        (definitions.size() < kMaxEntriesWithMisses && key.size() <= kMaxMissKeyBytes)) {
      definitions.insert_or_assign(std::string(key), loaded);
    }
  }
  return loaded;
}

CachedDefinition<catalog::SchemaPtr> CatalogCache::Schema(std::string_view schema) {
  return Find<catalog::SchemaPtr>(
      &Generation::schemas, schema,
      [&](CatalogReader& reader, Lsn* row_lsn) { return reader.Schema(schema, row_lsn); });
}

namespace {
/// Returns `schema`, a zero byte and `name`. Every statement calls this, so it reuses a buffer: the
/// result is valid until the thread's next call.
std::string_view JoinNames(std::string_view schema, std::string_view name) {
  thread_local std::string buffer;
  buffer.assign(schema).push_back('\0');
  buffer.append(name);
  return buffer;
}
}  // namespace

CachedDefinition<catalog::TablePtr> CatalogCache::Table(std::string_view schema,
                                                        std::string_view table) {
  return Find<catalog::TablePtr>(
      &Generation::tables, JoinNames(schema, table),
      [&](CatalogReader& reader, Lsn* row_lsn) { return reader.Table(schema, table, row_lsn); });
}

CatalogCache::TableList CatalogCache::Tables(std::string_view schema) {
  const auto load = [&](CatalogReader& reader, Lsn*) -> TableList {
    auto tables = std::make_shared<const std::vector<catalog::TablePtr>>(reader.Tables(schema));
    return tables->empty() ? nullptr : tables;
  };
  return Find<TableList>(&Generation::table_lists, schema, load).definition;
}

catalog::TablePtr CatalogCache::FindCachedTable(TableId id) {
  const auto has_rows = [id](const catalog::TableDef& table) {
    for (uint32_t i = 0; i < table.partitioning.store_count(); ++i)
      if (table.partitioning.store(i).id == id) return true;
    return table.id == id;
  };
  const std::shared_ptr<Generation> generation = Current();
  MutexLock lock(generation->mutex);
  for (const auto& [name, table] : generation->tables)
    if (table.definition != nullptr && has_rows(*table.definition)) return table.definition;
  return nullptr;
}

CachedDefinition<catalog::ViewPtr> CatalogCache::View(std::string_view schema,
                                                      std::string_view view) {
  return Find<catalog::ViewPtr>(
      &Generation::views, JoinNames(schema, view),
      [&](CatalogReader& reader, Lsn* row_lsn) { return reader.View(schema, view, row_lsn); });
}

CachedDefinition<catalog::RoutinePtr> CatalogCache::Routine(std::string_view schema,
                                                            catalog::RoutineType type,
                                                            std::string_view name) {
  return Find<catalog::RoutinePtr>(&Generation::routines, RoutineKey(schema, type, name),
                                   [&](CatalogReader& reader, Lsn* row_lsn) {
                                     return reader.Routine(schema, type, name, row_lsn);
                                   });
}

CachedDefinition<geometry::ReferenceSystemPtr> CatalogCache::ReferenceSystem(uint32_t srid) {
  return Find<geometry::ReferenceSystemPtr>(
      &Generation::reference_systems, ReferenceSystemKey(srid),
      [&](CatalogReader& reader, Lsn* row_lsn) { return reader.ReferenceSystem(srid, row_lsn); });
}

catalog::AccountSetPtr CatalogCache::Accounts() {
  const std::shared_ptr<Generation> generation = Current();
  {
    MutexLock lock(generation->mutex);
    if (generation->accounts != nullptr) return generation->accounts;
  }
  const SharedWorkScope for_instance;
  const std::unique_ptr<storage::ReadView> view = OpenFreshView();
  auto accounts =
      std::make_shared<const catalog::AccountSet>(CatalogReader(*view, nullptr).Accounts());
  if (CatalogLsn() == generation->catalog) {
    MutexLock lock(generation->mutex);
    generation->accounts = accounts;
  }
  return accounts;
}

}  // namespace sixfold::txn
