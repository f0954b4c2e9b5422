#include "cmd/sixfoldctl/all_commands.h"

#include "cmd/sixfoldctl/access/access_commands.h"
#include "cmd/sixfoldctl/access/certificate_commands.h"
#include "cmd/sixfoldctl/access/console_command.h"
#include "cmd/sixfoldctl/access/key_commands.h"
#include "cmd/sixfoldctl/access/secret_commands.h"
#include "cmd/sixfoldctl/access/session_commands.h"
#include "cmd/sixfoldctl/access/sql_command.h"
#include "cmd/sixfoldctl/capacity/serverless_commands.h"
#include "cmd/sixfoldctl/capacity/usage_command.h"
#include "cmd/sixfoldctl/cluster/change_commands.h"
#include "cmd/sixfoldctl/cluster/cluster_commands.h"
#include "cmd/sixfoldctl/cluster/config_commands.h"
#include "cmd/sixfoldctl/cluster/failover_command.h"
#include "cmd/sixfoldctl/cluster/maintenance_commands.h"
#include "cmd/sixfoldctl/cluster/migrate_command.h"
#include "cmd/sixfoldctl/cluster/parameter_commands.h"
#include "cmd/sixfoldctl/cluster/pause_commands.h"
#include "cmd/sixfoldctl/cluster/scaling_commands.h"
#include "cmd/sixfoldctl/cluster/status_commands.h"
#include "cmd/sixfoldctl/cluster/upgrade_commands.h"
#include "cmd/sixfoldctl/global/global_commands.h"
#include "cmd/sixfoldctl/groups/parameter_group_commands.h"
#include "cmd/sixfoldctl/groups/subnet_group_commands.h"
#include "cmd/sixfoldctl/hosts/host_commands.h"
#include "cmd/sixfoldctl/monitoring/event_commands.h"
#include "cmd/sixfoldctl/monitoring/load_command.h"
#include "cmd/sixfoldctl/monitoring/log_file_commands.h"
#include "cmd/sixfoldctl/monitoring/os_metrics.h"
#include "cmd/sixfoldctl/monitoring/publishing_command.h"
#include "cmd/sixfoldctl/recovery/backtrack_command.h"
#include "cmd/sixfoldctl/recovery/backup_commands.h"
#include "cmd/sixfoldctl/recovery/operation_commands.h"
#include "cmd/sixfoldctl/recovery/restore_table_command.h"
#include "cmd/sixfoldctl/setup/init_command.h"
#include "cmd/sixfoldctl/setup/join_command.h"
#include "cmd/sixfoldctl/storage/copy_commands.h"
#include "cmd/sixfoldctl/storage/disk_commands.h"
#include "cmd/sixfoldctl/storage/encryption_commands.h"
#include "cmd/sixfoldctl/storage/node_commands.h"

namespace sixfold::control {

std::vector<std::unique_ptr<Command>> AddAllCommands(CLI::App& app) {
  std::vector<std::unique_ptr<Command>> commands;
  commands.push_back(std::make_unique<StatusCommands>(app));
  commands.push_back(std::make_unique<ClusterCommands>(app));
  commands.push_back(std::make_unique<ConfigCommands>(app));
  commands.push_back(std::make_unique<ChangeCommands>(app));
  commands.push_back(std::make_unique<InitCommand>(app));
  commands.push_back(std::make_unique<JoinCommand>(app));
  commands.push_back(std::make_unique<HostCommands>(app));
  commands.push_back(std::make_unique<FailoverCommand>(app));
  commands.push_back(std::make_unique<GlobalCommands>(app));
  commands.push_back(std::make_unique<PauseCommands>(app));
  commands.push_back(std::make_unique<ParameterCommands>(app));
  commands.push_back(std::make_unique<ParameterGroupCommands>(app));
  commands.push_back(std::make_unique<SubnetGroupCommands>(app));
  commands.push_back(std::make_unique<ScalingCommands>(app));
  commands.push_back(std::make_unique<ServerlessCommands>(app));
  commands.push_back(std::make_unique<UsageCommand>(app));
  commands.push_back(std::make_unique<MaintenanceCommands>(app));
  commands.push_back(std::make_unique<UpgradeCommands>(app));
  commands.push_back(std::make_unique<MigrateCommand>(app, MigrateCommand::Kind::kMigrate));
  commands.push_back(std::make_unique<MigrateCommand>(app, MigrateCommand::Kind::kVerifyReplica));
  commands.push_back(std::make_unique<SqlCommand>(app));
  commands.push_back(std::make_unique<ConsoleCommand>(app));
  commands.push_back(std::make_unique<CertificateCommands>(app));
  commands.push_back(std::make_unique<SessionCommands>(app));
  commands.push_back(std::make_unique<AccessCommands>(app));
  commands.push_back(std::make_unique<KeyCommands>(app));
  commands.push_back(std::make_unique<SecretCommands>(app));
  commands.push_back(std::make_unique<LogFileCommands>(app));
  commands.push_back(std::make_unique<EventCommands>(app));
  commands.push_back(std::make_unique<LoadCommand>(app));
  commands.push_back(std::make_unique<OsMetricsCommand>(app));
  commands.push_back(std::make_unique<PublishingCommand>(app));
  commands.push_back(std::make_unique<BackupCommands>(app));
  commands.push_back(std::make_unique<BacktrackCommand>(app));
  commands.push_back(std::make_unique<RestoreTableCommand>(app));
  commands.push_back(std::make_unique<OperationCommands>(app));
  commands.push_back(std::make_unique<DiskCommands>(app));
  commands.push_back(std::make_unique<NodeCommands>(app));
  commands.push_back(std::make_unique<CopyCommands>(app));
  commands.push_back(std::make_unique<EncryptionCommands>(app));
  return commands;
}

}  // namespace sixfold::control
