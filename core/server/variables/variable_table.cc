// The table of all system variables, sorted by name. It contains those of MySQL, Aurora and
// Sixfold, and a few that scripts written for MariaDB set. A default describes Sixfold's behavior;
// for a feature that Sixfold does not have, it is MySQL's default.
#include <algorithm>

#include "core/base/check.h"
#include "core/server/variables/variable_family.h"

namespace sixfold::server {
namespace {

std::vector<VariableDef> MergeFamilies() {
  std::vector<VariableDef> all;
  for (const auto family : {GeneralVariables(), InnodbVariables(), MariadbVariables(),
                            PerformanceVariables(), ReplicationVariables()}) {
    all.insert(all.end(), family.begin(), family.end());
  }
  std::sort(all.begin(), all.end(),
            [](const VariableDef& a, const VariableDef& b) { return a.name < b.name; });
  for (size_t i = 1; i < all.size(); ++i) CHECK(all[i - 1].name != all[i].name, "{}", all[i].name);
  return all;
}

}  // namespace

std::span<const VariableDef> AllVariables() {
  static const std::vector<VariableDef> kAll = MergeFamilies();
  return kAll;
}

}  // namespace sixfold::server
