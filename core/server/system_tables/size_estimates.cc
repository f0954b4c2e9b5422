#include "core/server/system_tables/size_estimates.h"

#include <cmath>

#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/server/session/session.h"

namespace sixfold::server {

double DistinctValues(Session& session, const catalog::TableDef& table,
                      const catalog::IndexDef& index, size_t parts, uint64_t rows) {
  if ((index.unique() && parts == index.parts.size()) || !index.stored())
    return static_cast<double>(rows);
  const double rows_per_key = session.transaction().catalog().RowsPerKey(table, index, parts);
  return std::ceil(static_cast<double>(rows) / (rows_per_key > 0 ? rows_per_key : 10));
}

}  // namespace sixfold::server
