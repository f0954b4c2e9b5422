// VolumeCatalogView implements CatalogView for one transaction. A transaction that has changed the
// catalog sees its own changes on top of the newest definitions. Any other transaction sees the
// definitions of its snapshot if it has one, and otherwise the newest.
#pragma once

#include "core/engine/txn/catalog/catalog_view.h"

namespace sixfold::storage {
class ReadView;
}

namespace sixfold::txn {

class CatalogReader;
class IndexStatistics;
class PendingChanges;
class ReadViews;
class TransactionContext;

class VolumeCatalogView final : public CatalogView {
 public:
  VolumeCatalogView(const TransactionContext& context, const PendingChanges& changes,
                    ReadViews& views)
      : context_(context), changes_(changes), views_(views) {}

  catalog::SchemaPtr FindSchema(std::string_view schema) override;
  catalog::TablePtr FindTable(std::string_view schema, std::string_view table) override;
  catalog::TablePtr FindPermanentTable(std::string_view schema, std::string_view table) override;
  catalog::ViewPtr FindView(std::string_view schema, std::string_view view) override;
  catalog::TablePtr FindTableAt(std::string_view schema, std::string_view table, Lsn lsn) override;
  catalog::ViewPtr FindViewAt(std::string_view schema, std::string_view view, Lsn lsn) override;
  catalog::RoutinePtr FindRoutine(std::string_view schema, catalog::RoutineType type,
                                  std::string_view name) override;
  std::vector<catalog::SchemaPtr> ListSchemas() override;
  std::vector<catalog::TablePtr> ListTables(std::string_view schema) override;
  std::vector<catalog::ViewPtr> ListViews(std::string_view schema) override;
  std::vector<catalog::EventPtr> ListEvents(std::string_view schema) override;
  int64_t EventRun(const catalog::EventDef& event) override;
  std::vector<catalog::RoutinePtr> ListRoutines(std::string_view schema) override;
  geometry::ReferenceSystemPtr FindReferenceSystem(uint32_t srid) override;
  std::vector<geometry::ReferenceSystemPtr> ListReferenceSystems() override;
  catalog::TablespacePtr FindTablespace(std::string_view name) override;
  std::vector<catalog::TablespacePtr> ListTablespaces() override;
  catalog::AccountSetPtr Accounts() override;
  uint64_t EstimatedRows(const catalog::TableDef& table) override;
  uint64_t StatisticsVersion() override;
  std::optional<KeyDistribution> DistributionOf(const catalog::TableDef& table,
                                                const catalog::IndexDef& index,
                                                size_t parts) override;
  uint64_t IndexBytes(const catalog::TableDef& table, uint32_t index) override;
  std::optional<double> RowsInRange(const catalog::TableDef& table, uint32_t index,
                                    const KeyBound& lower, const KeyBound& upper) override;
  std::shared_ptr<const RowSample> SampleRows(const catalog::TableDef& table) override;
  std::shared_ptr<const catalog::Histogram> Histogram(const catalog::TableDef& table,
                                                      const catalog::ColumnDef& column) override;

 private:
  /// Looks up one definition. Calls `cached` with the CatalogCache, and calls `load` with a
  /// CatalogReader if the transaction must see something other than the cached definition.
  template <typename Ptr, typename Cached, typename Load>
  Ptr Find(Cached cached, Load load);
  /// Calls `list` with a CatalogReader over the definitions that the transaction sees.
  template <typename List>
  auto ListWith(List list);
  /// Returns a reader over the definitions at `lsn` in the backtrack window, for immediate use.
  CatalogReader ReaderAt(Lsn lsn);
  /// Returns the statistics that describe the current or the past `table`, for immediate use.
  IndexStatistics& StatisticsOf(const catalog::TableDef& table);
  /// Returns the estimated number of rows in an unpartitioned table or in one partition.
  uint64_t RowsOfStore(const catalog::TableDef& store);

  const TransactionContext& context_;
  const PendingChanges& changes_;
  ReadViews& views_;
};

}  // namespace sixfold::txn
