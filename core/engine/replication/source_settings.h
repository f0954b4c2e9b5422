// Holds the options of CHANGE REPLICATION SOURCE TO, other than the position.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sixfold::replication {

/// Pairs of an option's name, as the parser spells it, and its value as text.
using ReplicaOptions = std::vector<std::pair<std::string, std::string>>;

struct SourceSettings {
  std::string host;  // Empty if no source is configured.
  std::string user, password, bind_address;
  /// Set on the standby of a blue/green deployment: the Unix socket of production, which replaces
  /// the host and the port. It is stored relative to the deployment's data directory, and no
  /// statement can set it.
  std::string production_socket;
  uint64_t port = 3306;
  uint64_t auto_position = 0;
  uint64_t connect_retry_s = 60;
  uint64_t retry_count = 86400;  // 0 means no limit.
  uint64_t delay_s = 0;
  uint64_t heartbeat_period_ms = 30'000;
  std::string compression_algorithms = "uncompressed";
  std::string ignored_server_ids;  // Separated by ", ".

  uint64_t ssl = 0, verify_server_certificate = 0, get_public_key = 0;
  std::string ssl_ca, ssl_ca_path, ssl_certificate, ssl_key, ssl_cipher, ssl_crl, ssl_crl_path;
  std::string tls_version, public_key_path;

  /// Sets one option. Throws ER_WRONG_ARGUMENTS (1210) if the value is invalid, and
  /// ER_NOT_SUPPORTED_YET (1235) if it would turn on a feature that Sixfold lacks.
  void Set(std::string_view name, std::string_view value);
  /// Returns all options in the form that Set() takes.
  ReplicaOptions Options() const;
  bool is_production() const { return !production_socket.empty(); }
  bool IgnoresServer(uint32_t server_id) const;
};

/// Returns the value of a numeric option. Throws ER_WRONG_ARGUMENTS (1210) unless it is an integer
/// of at most `highest`.
uint64_t ParseReplicaNumber(std::string_view name, std::string_view value, uint64_t highest);

}  // namespace sixfold::replication
