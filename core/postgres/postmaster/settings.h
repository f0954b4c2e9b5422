// Derives the settings of PostgreSQL. A later source overrides an earlier one:
//
// 1. The defaults of Sixfold, which depend on the size of the instance.
// 2. The dynamic `parameters` of the cluster, and then those of the instance.
// 3. ALTER SYSTEM, whose file is in the volume.
// 4. The static `parameters`.
// 5. The fixed settings, on which durability and isolation depend.
//
// The first two are in the configuration file, and the last two are on the command line.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::postgres {

/// The bootstrap superuser, as which the instance administers PostgreSQL. Its password is valid
/// only for replication.
inline constexpr char kAdminRole[] = "sixfoldadmin";
/// The address that PostgreSQL sees for the replication connection of a reader.
inline constexpr char kReaderAddress[] = "0.0.0.1";

// These parameters of Aurora are not settings of PostgreSQL.
inline constexpr char kForceSslParameter[] = "rds.force_ssl";
inline constexpr char kLogicalReplicationParameter[] = "rds.logical_replication";

// The files in kConfigDirectory.
inline constexpr char kDefaultsFile[] = "/postgresql.conf";
inline constexpr char kHbaFile[] = "/pg_hba.conf";
inline constexpr char kIdentFile[] = "/pg_ident.conf";
inline constexpr char kPasswordFile[] = "/replication.pgpass";
inline constexpr char kInstancesFile[] = "/instances.json";
inline constexpr char kTlsKeyFile[] = "/server-key.pem";
inline constexpr char kTlsCertificateFile[] = "/server-cert.pem";

/// Returns the values that differ from PostgreSQL's defaults, and that a user may override.
TextMap DefaultSettings(uint64_t memory_bytes, uint64_t max_connections);
std::string ConfigFileText(const TextMap& settings);
/// Requires a password from everybody except kAdminRole at the address 0.0.0.0, which
/// ClientChannel gives to no client.
std::string HbaFileText(const TextMap& parameters);

TextMap FixedSettings();
/// Returns the fixed settings of a standby that reaches the writer through a port of 127.0.0.1.
TextMap FixedStandbySettings(uint16_t replication_port);
/// Returns the settings that must not be lower on a standby than on its primary. Each has the
/// larger of the values in the output of pg_controldata and in `own`.
TextMap CapacitySettings(const std::vector<std::string>& control_data, const TextMap& own);

/// Returns InvalidArgument for a parameter that Sixfold cannot honor.
Status CheckSupported(const TextMap& parameters);
/// Replaces the parameters of Aurora with the settings that have their effect.
TextMap SettingsOf(TextMap parameters);
/// Returns the options of the program `postgres` that set these values.
std::vector<std::string> OptionsOf(const TextMap& settings);

}  // namespace sixfold::postgres
