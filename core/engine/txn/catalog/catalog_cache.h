// CatalogCache caches the newest definitions for all sessions of a process. Definitions are loaded
// on demand, and any catalog change invalidates the whole cache.
//
// Each entry records the LSN of its catalog row. A transaction with an older snapshot can therefore
// detect that the definition is too new, and read it from the snapshot instead.
//
// Threads: all members are thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/base/checksum.h"
#include "core/base/mutex.h"
#include "core/engine/catalog/accounts.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/types/geometry/reference_systems.h"
#include "storage/client/volume.h"

namespace sixfold::txn {

template <typename T>
struct CachedDefinition {
  T definition;  // Null if the object does not exist.
  Lsn row_lsn;   // The LSN of the catalog row, or zero if there is none.
};

class CatalogCache {
 public:
  explicit CatalogCache(storage::VolumeReader& reader) : reader_(reader) {}

  /// Returns the LSN of the newest catalog change that this instance knows of.
  Lsn CatalogLsn() const;
  /// Records that a catalog change made by this process is durable at `lsn`.
  void RecordChange(Lsn lsn);

  /// Each lookup by name loads the definition if it is not cached. It throws SqlError if the volume
  /// cannot be read.
  CachedDefinition<catalog::SchemaPtr> Schema(std::string_view schema);
  CachedDefinition<catalog::TablePtr> Table(std::string_view schema, std::string_view table);
  using TableList = std::shared_ptr<const std::vector<catalog::TablePtr>>;
  /// Returns the tables of a schema, or null if it has none.
  TableList Tables(std::string_view schema);
  /// Returns the cached table that has this id or a partition with this id, or null. Never reads
  /// the volume.
  catalog::TablePtr FindCachedTable(TableId id);
  CachedDefinition<catalog::ViewPtr> View(std::string_view schema, std::string_view view);
  CachedDefinition<catalog::RoutinePtr> Routine(std::string_view schema, catalog::RoutineType type,
                                                std::string_view name);
  CachedDefinition<geometry::ReferenceSystemPtr> ReferenceSystem(uint32_t srid);
  /// Returns all accounts and roles. Never returns null.
  catalog::AccountSetPtr Accounts();

  /// Opens a view that includes the newest catalog change, after waiting until this instance has
  /// applied it. Throws ER_UNKNOWN_ERROR (1105) if the wait times out or storage fails.
  std::unique_ptr<storage::ReadView> OpenFreshView();

 private:
  template <typename T>
  using Definitions = std::unordered_map<std::string, CachedDefinition<T>, StringHash, StringEq>;
  /// Holds the definitions that were loaded while CatalogLsn() was `catalog`.
  struct Generation {
    Lsn catalog;
    Mutex mutex;
    Definitions<catalog::SchemaPtr> schemas ABSL_GUARDED_BY(mutex);
    Definitions<catalog::TablePtr> tables ABSL_GUARDED_BY(mutex);
    Definitions<TableList> table_lists ABSL_GUARDED_BY(mutex);
    Definitions<catalog::ViewPtr> views ABSL_GUARDED_BY(mutex);
    Definitions<catalog::RoutinePtr> routines ABSL_GUARDED_BY(mutex);
    Definitions<geometry::ReferenceSystemPtr> reference_systems ABSL_GUARDED_BY(mutex);
    catalog::AccountSetPtr accounts ABSL_GUARDED_BY(mutex);
  };

  /// Returns the generation for CatalogLsn(), which is a new, empty one after a catalog change.
  std::shared_ptr<Generation> Current();
  template <typename T, typename Load>
  CachedDefinition<T> Find(Definitions<T> Generation::*map, std::string_view key, Load load);

  storage::VolumeReader& reader_;
  /// The highest LSN passed to RecordChange().
  std::atomic<uint64_t> own_change_{0};
  Mutex mutex_;
  std::shared_ptr<Generation> current_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace sixfold::txn
