#include "core/engine/plan/bind/named_partitions.h"

#include <set>
#include <string>

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::plan {

std::vector<uint32_t> StoresOf(const catalog::TableDef& table,
                               const sql::List<std::string_view>& names) {
  const catalog::Partitioning& partitioning = table.partitioning;
  if (!partitioning.active()) throw MakeError(ErrorCode::kPartitionClauseOnNonpartitioned);
  std::set<uint32_t> stores;
  for (const std::string_view name : names) {
    bool known = false;
    for (uint32_t i = 0; i < partitioning.store_count(); ++i) {
      const catalog::PartitionDef& of =
          partitioning.partitions[i / partitioning.stores_per_partition()];
      if (!EqualNames(of.name, name) && !EqualNames(partitioning.store(i).name, name)) {
        continue;
      }
      stores.insert(i);
      known = true;
    }
    if (!known) throw MakeError(ErrorCode::kUnknownPartition, std::string(name), table.name);
  }
  return {stores.begin(), stores.end()};
}

}  // namespace sixfold::plan
