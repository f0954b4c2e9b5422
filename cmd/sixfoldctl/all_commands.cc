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
#include "cmd/sixfoldctl/cluster/blue_green_commands.h"
#include "cmd/sixfoldctl/cluster/change_commands.h"
#include "cmd/sixfoldctl/cluster/cluster_commands.h"
#include "cmd/sixfoldctl/cluster/config_commands.h"
#include "cmd/sixfoldctl/cluster/failover_command.h"
#include "cmd/sixfoldctl/cluster/maintenance_commands.h"
#include "cmd/sixfoldctl/cluster/migrate_command.h"
#include "cmd/sixfoldctl/cluster/parameter_commands.h"
#include "cmd/sixfoldctl/cluster/scaling_commands.h"
#include "cmd/sixfoldctl/cluster/status_commands.h"
#include "cmd/sixfoldctl/cluster/upgrade_commands.h"
#include "cmd/sixfoldctl/doctor/doctor_command.h"
#include "cmd/sixfoldctl/global/global_commands.h"
#include "cmd/sixfoldctl/groups/parameter_group_commands.h"
#include "cmd/sixfoldctl/groups/subnet_group_commands.h"
#include "cmd/sixfoldctl/hosts/host_commands.h"
#include "cmd/sixfoldctl/monitoring/event_commands.h"
#include "cmd/sixfoldctl/monitoring/list_tables_command.h"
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
namespace {

using CommandList = std::vector<std::unique_ptr<Command>>;

/// Adds commands, and lists all that have no heading yet under `heading` in the help text.
template <typename... Commands>
void AddTask(CLI::App& app, const char* heading, CommandList& commands) {
  (commands.push_back(std::make_unique<Commands>(app)), ...);
  for (CLI::App* const command : app.get_subcommands({}))
    if (command->get_group() == app.get_group()) command->group(heading);
}

}  // namespace

CommandList AddAllCommands(CLI::App& app) {
  CommandList commands;
  AddTask<StatusCommands, DoctorCommand, SqlCommand, ConsoleCommand>(app, "Check and connect",
                                                                     commands);
  AddTask<ClusterCommands, ChangeCommands, FailoverCommand, BlueGreenCommands, GlobalCommands,
          OperationCommands>(app, "Manage clusters", commands);
  AddTask<ConfigCommands, ParameterCommands, ParameterGroupCommands, SubnetGroupCommands>(
      app, "Configure", commands);
  AddTask<ScalingCommands, ServerlessCommands, MaintenanceCommands, UpgradeCommands>(
      app, "Scale and upgrade", commands);
  AddTask<SessionCommands, LoadCommand, EventCommands, LogFileCommands, OsMetricsCommand,
          UsageCommand, PublishingCommand>(app, "Monitor", commands);
  AddTask<BackupCommands, BacktrackCommand, ListTablesCommand, RestoreTableCommand>(
      app, "Back up and recover (see also `cluster restore`)", commands);
  AddMigrateCommands(app, commands);
  AddTask<>(app, "Migrate", commands);
  AddTask<AccessCommands, KeyCommands, SecretCommands, CertificateCommands, EncryptionCommands>(
      app, "Secure", commands);
  AddTask<InitCommand, JoinCommand, HostCommands, DiskCommands, NodeCommands, CopyCommands>(
      app, "Manage hosts and storage", commands);
  return commands;
}

}  // namespace sixfold::control
