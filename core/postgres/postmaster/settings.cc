#include "core/postgres/postmaster/settings.h"

#include "core/postgres/sandbox/sandbox_layout.h"

namespace sixfold::postgres {
namespace {

TextMap FixedSettings() {
  const std::string config = kConfigDirectory;
  return {
      // The volume has no torn pages, and its blocks of zeros cost nothing.
      {"fsync", "on"},
      {"wal_sync_method", "fdatasync"},
      {"full_page_writes", "off"},
      {"wal_init_zero", "off"},
      {"wal_recycle", "off"},
      {"recovery_init_sync_method", "syncfs"},
      {"synchronous_standby_names", ""},  // The copies take the place of standbys.
      // After a crash, the cluster chooses the next writer.
      {"restart_after_crash", "off"},
      {"data_sync_retry", "off"},
      // The handoff library replaces the first socket. The second serves dblink and the like.
      {"listen_addresses", ""},
      {"port", "5432"},
      {"unix_socket_directories",
       fmt::format("{},{}", kChannelSocketDirectory, kLocalSocketDirectory)},
      {"ssl", "on"},
      {"ssl_key_file", config + kTlsKeyFile},
      {"ssl_cert_file", config + kTlsCertificateFile},
      {"data_directory", kDataDirectory},
      {"config_file", config + kDefaultsFile},
      {"hba_file", config + kHbaFile},
      {"ident_file", config + kIdentFile},
      {"logging_collector", "off"},
      {"log_destination", "stderr"},
      {"dynamic_shared_memory_type", "posix"},
      // The service may not create executable memory. Any session may set jit, but not its
      // provider.
      {"jit", "off"},
      {"jit_provider", "none"},
  };
}

}  // namespace

std::string DefaultsFileText(uint64_t memory_bytes, uint64_t max_connections) {
  // max_wal_size bounds the time of a failover. The kernel has no dirty pages to flush.
  return fmt::format(R"(max_connections = {}
shared_buffers = {}kB
effective_cache_size = {}kB
max_wal_size = 256MB
bgwriter_flush_after = 0
checkpoint_flush_after = 0
timezone = 'UTC'
log_timezone = 'UTC'
log_line_prefix = '[%p] %q%u@%d %r '
default_text_search_config = 'pg_catalog.english'
)",
                     max_connections, memory_bytes / 4 >> 10, memory_bytes / 2 >> 10);
}

std::string HbaFileText() {
  // The method md5 uses SCRAM unless a password was deliberately stored as an MD5 hash.
  return fmt::format(R"(host all {0} 0.0.0.0/32 trust
host all {0} all reject
local all {0} reject
host all,replication all all md5
local all,replication all md5
)",
                     kAdminRole);
}

Status CheckNotFixed(const TextMap& parameters) {
  for (const auto& [name, value] : FixedSettings())
    if (parameters.contains(name))
      return InvalidArgument("parameter {} cannot be set, because Sixfold needs the value \"{}\"",
                             name, value);
  return OkStatus();
}

std::vector<std::string> OptionsOf(const TextMap& settings) {
  std::vector<std::string> options;
  for (const auto& [name, value] : settings) options.push_back(fmt::format("--{}={}", name, value));
  return options;
}

TextMap WithFixedSettings(TextMap parameters) {
  for (auto& [name, value] : FixedSettings()) parameters[name] = std::move(value);
  return parameters;
}

}  // namespace sixfold::postgres
