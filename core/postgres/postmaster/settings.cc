#include "core/postgres/postmaster/settings.h"

#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_replace.h>

#include <algorithm>

#include "core/postgres/sandbox/sandbox_layout.h"

namespace sixfold::postgres {
namespace {

/// Returns nothing if the text is not a Boolean value.
std::optional<bool> ParseSwitch(std::string_view text) {
  bool value = false;
  if (text == "on" || text == "off") return text == "on";
  return absl::SimpleAtob(std::string(text), &value) ? std::optional(value) : std::nullopt;
}

bool IsSwitchedOn(const TextMap& parameters, const char* name) {
  const auto found = parameters.find(name);
  return found != parameters.end() && ParseSwitch(found->second) == true;
}

uint64_t NumberOrZero(std::string_view text) {
  uint64_t number = 0;
  return absl::SimpleAtoi(std::string(text), &number) ? number : 0;
}

Status CheckAuroraParameter(const std::string& name, const std::string& value) {
  if (name != kForceSslParameter && name != kLogicalReplicationParameter)
    return InvalidArgument(
        "parameter {} is not supported; of Aurora's parameters, only {} and {} are", name,
        kForceSslParameter, kLogicalReplicationParameter);
  if (ParseSwitch(value)) return OkStatus();
  return InvalidArgument("parameter {}: expected 0 or 1, found \"{}\"", name, value);
}

}  // namespace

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
      // A reader gets its WAL only from the writer.
      {"hot_standby", "on"},
      {"primary_conninfo", ""},
      {"primary_slot_name", ""},
      {"restore_command", ""},
      {"recovery_target", ""},
      {"recovery_target_lsn", ""},
      {"recovery_target_name", ""},
      {"recovery_target_time", ""},
      {"recovery_target_xid", ""},
      {"recovery_target_timeline", "current"},
      // The handoff library replaces the first socket. The second serves dblink and the like.
      {"listen_addresses", ""},
      {"port", "5432"},
      {"unix_socket_directories",
       fmt::format("{},{}", kChannelSocketDirectory, kLocalSocketDirectory)},
      {"ssl", "on"},
      {"ssl_key_file", config + kTlsKeyFile},
      {"ssl_cert_file", config + kTlsCertificateFile},
      {"ssl_ca_file", ""},
      {"ssl_crl_dir", ""},
      {"ssl_crl_file", ""},
      {"ssl_dh_params_file", ""},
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

TextMap FixedStandbySettings(uint16_t replication_port) {
  TextMap settings = FixedSettings();
  // With channel binding, the password also proves the identity of the writer. The timeout limits
  // how long a hung reader delays the writer's shutdown and its VACUUM.
  settings["primary_conninfo"] = fmt::format(
      "hostaddr=127.0.0.1 port={} user={} passfile={}{} sslmode=require channel_binding=require "
      "gssencmode=disable options=--wal_sender_timeout=10s",
      replication_port, kAdminRole, kConfigDirectory, kPasswordFile);
  // Nothing streams from a reader, and only the writer archives.
  settings["wal_keep_size"] = "0";
  settings["archive_mode"] = "off";
  return settings;
}

TextMap CapacitySettings(const std::vector<std::string>& control_data, const TextMap& own) {
  constexpr std::pair<const char*, std::string_view> kLabels[] = {
      {"max_connections", "max_connections setting:"},
      {"max_worker_processes", "max_worker_processes setting:"},
      {"max_wal_senders", "max_wal_senders setting:"},
      {"max_prepared_transactions", "max_prepared_xacts setting:"},
      {"max_locks_per_transaction", "max_locks_per_xact setting:"}};
  TextMap settings;
  for (const auto& [name, label] : kLabels) {
    const uint64_t wanted = own.contains(name) ? NumberOrZero(own.at(name)) : 0;
    for (const std::string_view line : control_data)
      if (line.starts_with(label))
        settings[name] = std::to_string(std::max(wanted, NumberOrZero(line.substr(label.size()))));
  }
  return settings;
}

TextMap DefaultSettings(uint64_t memory_bytes, uint64_t max_connections) {
  return {
      {"max_connections", std::to_string(max_connections)},
      {"shared_buffers", fmt::format("{}kB", memory_bytes / 4 >> 10)},
      {"effective_cache_size", fmt::format("{}kB", memory_bytes / 2 >> 10)},
      {"max_wal_size", "256MB"},  // It bounds the time of a failover.
      {"wal_keep_size", "128MB"},
      {"max_wal_senders", "32"},
      {"hot_standby_feedback", "on"},
      {"wal_receiver_timeout", "10s"},
      {"wal_retrieve_retry_interval", "500ms"},
      // The kernel has no dirty pages to flush.
      {"bgwriter_flush_after", "0"},
      {"checkpoint_flush_after", "0"},
      {"timezone", "UTC"},
      {"log_timezone", "UTC"},
      {"log_line_prefix", "[%p] %q%u@%d %r "},
      {"default_text_search_config", "pg_catalog.english"},
  };
}

std::string ConfigFileText(const TextMap& settings) {
  std::string text;
  for (const auto& [name, value] : settings)
    text += fmt::format("{} = '{}'\n", name,
                        absl::StrReplaceAll(value, {{"\\", "\\\\"}, {"'", "''"}, {"\n", "\\n"}}));
  return text;
}

std::string HbaFileText(const TextMap& parameters) {
  // The method md5 uses SCRAM unless a password was deliberately stored as an MD5 hash.
  return fmt::format(R"(host all {0} 0.0.0.0/32 trust
hostssl replication {0} {1}/32 scram-sha-256
host all,replication all {1}/32 reject
host all,replication {0} all reject
local all,replication {0} reject
{2} all,replication all all md5
local all,replication all md5
)",
                     kAdminRole, kReaderAddress,
                     IsSwitchedOn(parameters, kForceSslParameter) ? "hostssl" : "host");
}

Status CheckSupported(const TextMap& parameters) {
  const TextMap fixed = FixedSettings();
  for (const auto& [name, value] : parameters) {
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_.") != name.npos)
      return InvalidArgument(
          "parameter {}: a name may have only lowercase letters, digits, underscores and periods",
          name);
    if (fixed.contains(name))
      return InvalidArgument("parameter {} cannot be set, because Sixfold needs the value \"{}\"",
                             name, fixed.at(name));
    if (name == "wal_level" && absl::EqualsIgnoreCase(value, "minimal"))
      return InvalidArgument(
          "parameter wal_level must be replica or logical, because of the readers");
    if (name.starts_with("rds.")) RETURN_IF_ERROR(CheckAuroraParameter(name, value));
  }
  return OkStatus();
}

TextMap SettingsOf(TextMap parameters) {
  if (IsSwitchedOn(parameters, kLogicalReplicationParameter)) parameters["wal_level"] = "logical";
  parameters.erase(kLogicalReplicationParameter);
  parameters.erase(kForceSslParameter);
  return parameters;
}

std::vector<std::string> OptionsOf(const TextMap& settings) {
  std::vector<std::string> options;
  for (const auto& [name, value] : settings) options.push_back(fmt::format("--{}={}", name, value));
  return options;
}

}  // namespace sixfold::postgres
