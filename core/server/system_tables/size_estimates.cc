#include "core/server/system_tables/size_estimates.h"

#include <algorithm>
#include <cmath>

#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {

double DistinctValues(Session& session, const catalog::TableDef& table,
                      const catalog::IndexDef& index, size_t parts, uint64_t rows) {
  if ((index.unique() && parts == index.parts.size()) || !index.stored() || rows == 0)
    return static_cast<double>(rows);
  const auto keys = session.transaction().catalog().DistributionOf(table, index, parts);
  return keys ? std::min(std::round(keys->distinct), static_cast<double>(rows))
              : std::ceil(static_cast<double>(rows) / 10);
}

uint64_t IndexPages(Session& session, const catalog::TableDef& table, uint32_t index) {
  if (index >= table.indexes.size()) return 1;  // A virtual table has no index.
  return std::max<uint64_t>(
      1, (session.transaction().catalog().IndexBytes(table, index) + kPageBytes / 2) / kPageBytes);
}

uint64_t SecondaryIndexPages(Session& session, const catalog::TableDef& table) {
  uint64_t pages = 0;
  for (uint32_t i = 1; i < table.indexes.size(); ++i) pages += IndexPages(session, table, i);
  return pages;
}

void AppendSizes(Session& session, const catalog::TableDef& table, const VirtualHints& hints,
                 VirtualRow& row) {
  const bool reads_average = hints.Reads("AVG_ROW_LENGTH");
  const uint64_t rows = reads_average || hints.Reads("TABLE_ROWS")
                            ? session.transaction().catalog().EstimatedRows(table)
                            : 0;
  const uint64_t bytes =
      reads_average || hints.Reads("DATA_LENGTH") ? IndexPages(session, table, 0) * kPageBytes : 0;
  row.Uint(rows).Uint(rows == 0 ? 0 : bytes / rows).Uint(bytes).Uint(0);
  row.Uint(hints.Reads("INDEX_LENGTH") ? SecondaryIndexPages(session, table) * kPageBytes : 0)
      .Uint(0);
}

}  // namespace sixfold::server
