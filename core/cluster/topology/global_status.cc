#include "core/cluster/topology/global_status.h"

#include <cerrno>
#include <cstdio>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/cluster/topology/replication_json.h"

namespace sixfold::topology {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(GlobalMemberStatus, region, cluster, primary, state,
                                                position, lag_us, measured_us, instances)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(GlobalStatus, id, region, primary, generation,
                                                primary_sql_address, members)

std::string GlobalStatusFile(const std::string& run_dir) { return run_dir + "/global.json"; }

Status WriteGlobalStatus(const std::string& path, const GlobalStatus& status) {
  const std::string temporary = path + ".tmp";
  std::ofstream file(temporary);
  file << FormatJsonLossy(nlohmann::json(status));
  file.close();
  if (!file || std::rename(temporary.c_str(), path.c_str()) != 0)
    return ErrnoStatus(errno, "write " + path);
  return OkStatus();
}

StatusOr<GlobalStatus> ReadGlobalStatus(const std::string& path) {
  std::ifstream file(path);
  if (!file) return NotFound("the cluster is not a member of a global cluster");
  try {
    return ParseJsonText(file).get<GlobalStatus>();
  } catch (const nlohmann::json::exception& error) {
    return Corrupt("{} is malformed: {}", path, error.what());
  }
}

}  // namespace sixfold::topology
