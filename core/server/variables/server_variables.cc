#include "core/server/variables/server_variables.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/disk/open_files.h"
#include "core/cluster/config/instance_resources.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {

ServerVariables::ServerVariables(const Clock& clock, Instance& instance)
    : persisted_(clock, instance, globals_),
      parameters_(globals_,
                  [this](std::string_view name) { return persisted_.PersistedValue(name); }),
      table_name_case_(instance) {
  globals_.SetComputed(kLowerCaseTableNames,
                       [this] { return VariableValue{.integer = table_name_case_.IsLower()}; });
}

void ServerVariables::SetStartupValues(const ClusterConfig& cluster,
                                       const std::string& instance_id) {
  char host[256] = "localhost";
  ::gethostname(host, sizeof(host) - 1);
  globals_.SetText("hostname", host);
  globals_.SetText("aurora_server_id", instance_id);
  globals_.SetText("datadir", cluster.data_dir + "/");
  globals_.SetText("tmpdir", cluster.TmpDir());
  globals_.SetText("sixfold_storage_encrypted", cluster.encryption.enabled() ? "ON" : "OFF");
  std::string files = cluster.settings.secure_file_priv;  // For file import and export.
  if (files.empty()) files = cluster.data_dir + "/files";
  if (!files.ends_with('/')) files += '/';
  ::mkdir(files.c_str(), 0700);
  globals_.SetText("secure_file_priv", files);
  globals_.SetText("general_log_file",
                   fmt::format("{}/{}-general.log", cluster.LogDir(), instance_id));
  globals_.SetText("slow_query_log_file",
                   fmt::format("{}/{}-slow.log", cluster.LogDir(), instance_id));
  globals_.SetText("socket", cluster.MysqlSocket(instance_id));
  const InstanceResources resources = ResourcesOf(cluster, *cluster.FindInstance(instance_id));
  globals_.SetText("max_connections", fmt::format("{}", resources.max_connections));
  globals_.SetText("open_files_limit", fmt::format("{}", OpenFileLimit()));
}

uint64_t ServerVariables::connect_timeout_ms() const {
  return 1'000 * static_cast<uint64_t>(globals_.Get(vars::ConnectTimeout()).integer);
}

void ServerVariables::UpdateReadOnlyScope() {
  const bool all_accounts = globals_.Get(vars::SuperReadOnly()).integer != 0;
  const bool ordinary = (*globals_.Snapshot())[vars::ReadOnly()].integer != 0;
  read_only_.store(all_accounts ? ReadOnlyScope::kAllAccounts
                   : ordinary   ? ReadOnlyScope::kOrdinaryAccounts
                                : ReadOnlyScope::kNoAccounts);
}

}  // namespace sixfold::server
