// The information_schema tables that describe geometry columns, spatial reference systems and units
// of measure.
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/geometry/reference_systems.h"
#include "core/engine/types/metadata.h"
#include "core/server/auth/accounts.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr Column kGeometryColumns[] = {{"TABLE_CATALOG"},
                                       {"TABLE_SCHEMA"},
                                       {"TABLE_NAME"},
                                       {"COLUMN_NAME"},
                                       {"SRS_NAME", Type::kText, 80},
                                       {"SRS_ID", Type::kUint32},
                                       {"GEOMETRY_TYPE_NAME", Type::kLongText}};

void FillGeometryColumn(txn::CatalogView& catalog, const catalog::TableDef& table,
                        const catalog::ColumnDef& column, VirtualRow& row) {
  row.Text("def").Text(table.schema).Text(table.name).Text(column.name);
  if (const std::optional<uint32_t> srid = geometry::SridOf(column.type)) {
    const geometry::ReferenceSystemPtr system = catalog.FindReferenceSystem(*srid);
    row.Text(system != nullptr ? system->name : "").Uint(*srid);
  } else {
    row.Nulls(2);
  }
  row.Text(types::DataTypeName(column.type));
  row.Send();
}

void FillGeometryColumns(Session& session, const VirtualHints& hints, VirtualRow& row) {
  const std::string_view wanted = hints.Get("TABLE_SCHEMA");
  txn::CatalogView& catalog = session.transaction().catalog();
  for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
    if (!wanted.empty() && wanted != schema->name) continue;
    for (const catalog::TablePtr& table : catalog.ListTables(schema->name)) {
      if (!session.server().accounts().CanSeeTable(session, schema->name, table->name)) continue;
      for (const catalog::ColumnDef& column : table->columns) {
        if (column.type.id == types::TypeId::kGeometry)
          FillGeometryColumn(catalog, *table, column, row);
      }
    }
  }
}

constexpr Column kReferenceSystems[] = {
    {"SRS_NAME", Type::kText, 80, false},     {"SRS_ID", Type::kUint32, 0, false},
    {"ORGANIZATION", Type::kText, 256},       {"ORGANIZATION_COORDSYS_ID", Type::kUint32},
    {"DEFINITION", Type::kText, 4096, false}, {"DESCRIPTION", Type::kText, 2048}};

void FillReferenceSystem(const geometry::ReferenceSystem& system, VirtualRow& row) {
  row.Text(system.name).Uint(system.srid).TextOrNull(system.organization);
  system.organization.empty() ? row.Null() : row.Uint(system.organization_srid);
  row.Text(system.definition).TextOrNull(system.description).Send();
}

void FillReferenceSystems(Session& session, const VirtualHints&, VirtualRow& row) {
  for (const geometry::ReferenceSystem& system : geometry::BuiltinSystems())
    FillReferenceSystem(system, row);
  for (const auto& system : session.transaction().catalog().ListReferenceSystems())
    FillReferenceSystem(*system, row);
}

constexpr Column kUnits[] = {{"UNIT_NAME", Type::kText, 255},
                             {"UNIT_TYPE", Type::kText, 7},
                             {"CONVERSION_FACTOR", Type::kDouble},
                             {"DESCRIPTION", Type::kText, 255}};

void FillUnits(Session&, const VirtualHints&, VirtualRow& row) {
  for (const geometry::LengthUnit& unit : geometry::LengthUnits()) {
    row.Text(unit.name).Text("LINEAR").Double(unit.metres).Text("");
    row.Send();
  }
}

constexpr VirtualTableSpec kSpatialTables[] = {
    {"information_schema", "ST_GEOMETRY_COLUMNS", kGeometryColumns, FillGeometryColumns},
    {"information_schema", "ST_SPATIAL_REFERENCE_SYSTEMS", kReferenceSystems, FillReferenceSystems},
    {"information_schema", "ST_UNITS_OF_MEASURE", kUnits, FillUnits},
};

}  // namespace

std::span<const VirtualTableSpec> SpatialInformation() { return kSpatialTables; }

}  // namespace sixfold::server
