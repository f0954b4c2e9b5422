#include "core/server/admin/largest_tables.h"

#include <algorithm>

#include "core/cluster/messages/table_sizes.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/instance.h"
#include "core/server/server.h"

namespace sixfold::server {

namespace {

std::vector<messages::TableSize> SizesOfTables(txn::CatalogView& catalog) {
  std::vector<messages::TableSize> sizes;
  for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
    for (const catalog::TablePtr& table : catalog.ListTables(schema->name)) {
      sizes.push_back({schema->name, table->name, catalog.EstimatedRows(*table),
                       catalog.IndexBytes(*table, 0)});
      for (uint32_t index = 1; index < table->indexes.size(); ++index)
        sizes.back().index_bytes += catalog.IndexBytes(*table, index);
    }
  }
  return sizes;
}

}  // namespace

StatusOr<std::string> DescribeLargestTables(Server& server, uint64_t limit) try {
  if (server.instance().transactions() == nullptr)
    return Unavailable("the instance is starting; try again");
  const auto transaction = server.instance().transactions()->Begin({});
  transaction->BeginStatement();
  messages::TablesResult result{SizesOfTables(transaction->catalog())};
  result.table_count = result.tables.size();
  std::ranges::stable_sort(result.tables, std::greater(), &messages::TableSize::total_bytes);
  result.tables.resize(std::min(result.table_count, limit));
  return EncodeSuccess(result);
} catch (const SqlError& error) {
  // Any error means that the volume is unreadable, because none is specific to a client.
  return Unavailable("cannot read the sizes of the tables: {}", error.message());
}

}  // namespace sixfold::server
