#include "core/engine/txn/volume_catalog_view.h"

#include <algorithm>

#include "core/engine/catalog/partitioning.h"
#include "core/engine/txn/catalog/catalog_store.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/state/past_views.h"
#include "core/engine/txn/state/pending_changes.h"
#include "core/engine/txn/state/read_views.h"
#include "core/engine/txn/state/temporary_tables.h"
#include "core/engine/txn/state/transaction_context.h"
#include "core/engine/txn/table/index_range.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::txn {

/// Looks up one definition. `cached` reads it from the CatalogCache, and `load` from a
/// CatalogReader.
template <typename Ptr, typename Cached, typename Load>
Ptr VolumeCatalogView::Find(Cached cached, Load load) {
  if (changes_.catalog_changed()) {
    CatalogReader reader(views_.FreshCatalogView(), &changes_.permanent());
    return load(reader);
  }
  const auto entry = cached(context_.manager().catalog());
  if (!views_.has_snapshot()) return entry.definition;
  const Lsn snapshot = views_.Snapshot().lsn();
  if (context_.manager().CatalogLsn() <= snapshot) return entry.definition;
  if (entry.definition != nullptr && entry.row_lsn <= snapshot) return entry.definition;
  CatalogReader reader(views_.Snapshot().Use(), nullptr);
  return load(reader);
}

catalog::SchemaPtr VolumeCatalogView::FindSchema(std::string_view schema) {
  return Find<catalog::SchemaPtr>([&](CatalogCache& cache) { return cache.Schema(schema); },
                                  [&](CatalogReader& reader) { return reader.Schema(schema); });
}

catalog::TablePtr VolumeCatalogView::FindTable(std::string_view schema, std::string_view table) {
  if (const TemporaryTables* temporary = context_.temporary_tables(); temporary != nullptr) {
    if (catalog::TablePtr own = temporary->Find(schema, table); own != nullptr) return own;
  }
  return FindPermanentTable(schema, table);
}

catalog::TablePtr VolumeCatalogView::FindPermanentTable(std::string_view schema,
                                                        std::string_view table) {
  catalog::TablePtr found =
      Find<catalog::TablePtr>([&](CatalogCache& cache) { return cache.Table(schema, table); },
                              [&](CatalogReader& reader) { return reader.Table(schema, table); });
  if (found != nullptr) views_.RecordResolvedTable(found);
  return found;
}

catalog::ViewPtr VolumeCatalogView::FindView(std::string_view schema, std::string_view view) {
  return Find<catalog::ViewPtr>([&](CatalogCache& cache) { return cache.View(schema, view); },
                                [&](CatalogReader& reader) { return reader.View(schema, view); });
}

CatalogReader VolumeCatalogView::ReaderAt(Lsn lsn) {
  return {views_.Past().At(lsn)->slot().Use(), nullptr};
}

catalog::TablePtr VolumeCatalogView::FindTableAt(std::string_view schema, std::string_view table,
                                                 Lsn lsn) {
  const catalog::TablePtr stored = ReaderAt(lsn).Table(schema, table);
  if (stored == nullptr) return nullptr;
  auto past = std::make_shared<catalog::TableDef>(*stored);
  past->as_of = lsn;
  catalog::MakeStores(past.get());
  return past;
}

catalog::ViewPtr VolumeCatalogView::FindViewAt(std::string_view schema, std::string_view view,
                                               Lsn lsn) {
  return ReaderAt(lsn).View(schema, view);
}

catalog::RoutinePtr VolumeCatalogView::FindRoutine(std::string_view schema,
                                                   catalog::RoutineType type,
                                                   std::string_view name) {
  return Find<catalog::RoutinePtr>(
      [&](CatalogCache& cache) { return cache.Routine(schema, type, name); },
      [&](CatalogReader& reader) { return reader.Routine(schema, type, name); });
}

template <typename List>
auto VolumeCatalogView::ListWith(List list) {
  if (changes_.catalog_changed()) {
    CatalogReader reader(views_.FreshCatalogView(), &changes_.permanent());
    return list(reader);
  }
  if (views_.has_snapshot()) {
    CatalogReader reader(views_.Snapshot().Use(), nullptr);
    return list(reader);
  }
  const auto view = context_.manager().catalog().OpenFreshView();
  CatalogReader reader(*view, nullptr);
  return list(reader);
}

std::vector<catalog::SchemaPtr> VolumeCatalogView::ListSchemas() {
  return ListWith([](CatalogReader& reader) { return reader.Schemas(); });
}

std::vector<catalog::TablePtr> VolumeCatalogView::ListTables(std::string_view schema) {
  if (!changes_.catalog_changed()) {
    const auto tables = context_.manager().catalog().Tables(schema);
    if (!views_.has_snapshot() || context_.manager().CatalogLsn() <= views_.Snapshot().lsn())
      return tables == nullptr ? std::vector<catalog::TablePtr>() : *tables;
  }
  return ListWith([schema](CatalogReader& reader) { return reader.Tables(schema); });
}

std::vector<catalog::ViewPtr> VolumeCatalogView::ListViews(std::string_view schema) {
  return ListWith([schema](CatalogReader& reader) { return reader.Views(schema); });
}

std::vector<catalog::EventPtr> VolumeCatalogView::ListEvents(std::string_view schema) {
  return ListWith([schema](CatalogReader& reader) { return reader.Events(schema); });
}

int64_t VolumeCatalogView::EventRun(const catalog::EventDef& event) {
  return ListWith(
      [&event](CatalogReader& reader) { return reader.EventRun(event.schema, event.name); });
}

std::vector<catalog::RoutinePtr> VolumeCatalogView::ListRoutines(std::string_view schema) {
  return ListWith([schema](CatalogReader& reader) { return reader.Routines(schema); });
}

geometry::ReferenceSystemPtr VolumeCatalogView::FindReferenceSystem(uint32_t srid) {
  // Built-in reference systems are static, so the pointer needs no owner.
  if (const geometry::ReferenceSystem* built_in = geometry::FindBuiltinSystem(srid))
    return {std::shared_ptr<void>(), built_in};
  return Find<geometry::ReferenceSystemPtr>(
      [srid](CatalogCache& cache) { return cache.ReferenceSystem(srid); },
      [srid](CatalogReader& reader) { return reader.ReferenceSystem(srid); });
}

std::vector<geometry::ReferenceSystemPtr> VolumeCatalogView::ListReferenceSystems() {
  return ListWith([](CatalogReader& reader) { return reader.ReferenceSystems(); });
}

catalog::TablespacePtr VolumeCatalogView::FindTablespace(std::string_view name) {
  return ListWith([name](CatalogReader& reader) { return reader.Tablespace(name); });
}

std::vector<catalog::TablespacePtr> VolumeCatalogView::ListTablespaces() {
  return ListWith([](CatalogReader& reader) { return reader.Tablespaces(); });
}

catalog::AccountSetPtr VolumeCatalogView::Accounts() {
  if (!changes_.catalog_changed()) return context_.manager().Accounts();
  CatalogReader reader(views_.FreshCatalogView(), &changes_.permanent());
  return std::make_shared<const catalog::AccountSet>(reader.Accounts());
}

IndexStatistics& VolumeCatalogView::StatisticsOf(const catalog::TableDef& table) {
  if (table.as_of) return views_.Past().At(*table.as_of)->statistics();
  return context_.manager().index_statistics();
}

uint64_t VolumeCatalogView::RowsOfStore(const catalog::TableDef& store) {
  if (store.as_of) return ReaderAt(*store.as_of).TableRows(store.id);
  return context_.manager().EstimatedRows(store);
}

std::optional<KeyDistribution> VolumeCatalogView::DistributionOf(const catalog::TableDef& table,
                                                                 const catalog::IndexDef& index,
                                                                 size_t parts) {
  if (table.temporary || table.merge.active || parts == 0) return std::nullopt;
  const auto rows = static_cast<double>(EstimatedRows(table));
  if (table.stores.empty()) return StatisticsOf(table).Distribution(table, index, parts, rows);
  // The largest partition serves as a sample of all.
  const auto rows_of = [&](const auto& store) { return static_cast<double>(RowsOfStore(*store)); };
  const catalog::TablePtr& largest = *std::ranges::max_element(table.stores, {}, rows_of);
  KeyDistribution distribution =
      StatisticsOf(table).Distribution(*largest, index, parts, rows_of(largest));
  distribution.distinct *= std::max(1.0, rows / std::max(1.0, rows_of(largest)));
  return distribution;
}

uint64_t VolumeCatalogView::IndexBytes(const catalog::TableDef& table, uint32_t index) {
  if (table.temporary || table.merge.active) return 0;
  uint64_t bytes = 0;
  for (const catalog::TablePtr& store : table.stores) bytes += IndexBytes(*store, index);
  if (!table.stores.empty()) return bytes;
  if (index == 0) bytes = StatisticsOf(table).IndexBytes(table.id, kBlobIndex);
  return bytes + StatisticsOf(table).IndexBytes(table.id, table.indexes[index].id);
}

std::optional<double> VolumeCatalogView::RowsInRange(const catalog::TableDef& table, uint32_t index,
                                                     const KeyBound& lower, const KeyBound& upper) {
  constexpr size_t kMaxStores = 32;
  if (table.temporary || table.merge.active || table.stores.size() > kMaxStores)
    return std::nullopt;
  const auto count = [&](const catalog::TableDef& store) {
    std::string begin, end;
    if (EncodeRange(store, store.indexes[index], lower, upper, &begin, &end) == RangeShape::kEmpty)
      return 0.0;
    return static_cast<double>(StatisticsOf(table).KeysBetween(begin, end));
  };
  if (table.stores.empty()) return count(table);
  double rows = 0;
  for (const catalog::TablePtr& store : table.stores) rows += count(*store);
  return rows;
}

std::shared_ptr<const RowSample> VolumeCatalogView::SampleRows(const catalog::TableDef& table) {
  // The rows of one partition are not typical of the others.
  if (table.temporary || table.merge.active || !table.stores.empty()) return nullptr;
  return StatisticsOf(table).SampleRows(table, static_cast<double>(RowsOfStore(table)));
}

std::shared_ptr<const catalog::Histogram> VolumeCatalogView::Histogram(
    const catalog::TableDef& table, const catalog::ColumnDef& column) {
  if (table.temporary) return nullptr;
  const auto read = [&](auto&& reader) { return reader.Histogram(table.id, column.storage_id); };
  const std::string bytes = table.as_of ? read(ReaderAt(*table.as_of)) : ListWith(read);
  std::optional<catalog::Histogram> histogram = catalog::DecodeHistogram(bytes);
  const uint16_t collation = column.type.collation == nullptr ? 0 : column.type.collation->id;
  if (!histogram || histogram->type != column.type.id || histogram->collation != collation)
    return nullptr;
  return std::make_shared<const catalog::Histogram>(std::move(*histogram));
}

uint64_t VolumeCatalogView::StatisticsVersion() {
  return context_.manager().index_statistics().version();
}

uint64_t VolumeCatalogView::EstimatedRows(const catalog::TableDef& table) {
  if (table.temporary) return 1000;
  uint64_t rows = 0;
  if (table.merge.active) {
    for (const auto& [schema, name] : table.merge.tables) {
      const catalog::TablePtr underlying = FindTable(schema, name);
      if (underlying != nullptr && !underlying->merge.active) rows += EstimatedRows(*underlying);
    }
    return rows;
  }
  if (table.stores.empty()) return RowsOfStore(table);
  for (const catalog::TablePtr& store : table.stores) rows += RowsOfStore(*store);
  return rows;
}

}  // namespace sixfold::txn
