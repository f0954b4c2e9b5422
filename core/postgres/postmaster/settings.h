// Derives the settings of PostgreSQL. A later source overrides an earlier one:
//
// 1. The defaults of Sixfold, which depend on the size of the instance.
// 2. ALTER SYSTEM, whose file is in the volume.
// 3. The `parameters` of the cluster, and then those of the instance.
// 4. The fixed settings, on which durability and isolation depend.
//
// The last two are on the command line. They can therefore correct a value of ALTER SYSTEM with
// which PostgreSQL does not start.
#pragma once

#include <string>
#include <vector>

#include "core/cluster/config/cluster_config.h"

namespace sixfold::postgres {

/// The bootstrap superuser, as which the instance administers PostgreSQL. It has no password.
inline constexpr char kAdminRole[] = "sixfoldadmin";

// The files in kConfigDirectory.
inline constexpr char kDefaultsFile[] = "/postgresql.conf";
inline constexpr char kHbaFile[] = "/pg_hba.conf";
inline constexpr char kIdentFile[] = "/pg_ident.conf";
inline constexpr char kTlsKeyFile[] = "/server-key.pem";
inline constexpr char kTlsCertificateFile[] = "/server-cert.pem";

std::string DefaultsFileText(uint64_t memory_bytes, uint64_t max_connections);
/// Requires a password from everybody except kAdminRole at the address 0.0.0.0, which
/// ClientChannel gives to no client.
std::string HbaFileText();

/// Returns InvalidArgument if one of the parameters is a fixed setting.
Status CheckNotFixed(const TextMap& parameters);
/// Returns the options of the program `postgres` that set these values.
std::vector<std::string> OptionsOf(const TextMap& settings);
/// Returns `parameters` together with the fixed settings.
TextMap WithFixedSettings(TextMap parameters);

}  // namespace sixfold::postgres
