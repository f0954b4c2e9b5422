#include "core/engine/replication/source_connection.h"

#include <errmsg.h>
#include <fcntl.h>
#include <mysql.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <new>

#include "core/base/bytes.h"
#include "core/engine/binlog/decode/event_reader.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::replication {
namespace {

constexpr uint8_t kComBinlogDump = 18, kComRegisterReplica = 21, kComBinlogDumpGtid = 30;
/// STOP REPLICA and a shutdown may have to wait this long for a source that does not answer.
constexpr unsigned kSourceConnectTimeoutS = 5;

void SetClientText(MYSQL* client, mysql_option option, const std::string& value) {
  if (!value.empty()) mysql_options(client, option, value.c_str());
}

void SetClientTls(MYSQL* client, const SourceSettings& settings) {
  const my_bool on = 1;
  mysql_options(client, MYSQL_OPT_SSL_ENFORCE, &on);
  if (settings.verify_server_certificate != 0)
    mysql_options(client, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &on);
  SetClientText(client, MYSQL_OPT_SSL_CA, settings.ssl_ca);
  SetClientText(client, MYSQL_OPT_SSL_CAPATH, settings.ssl_ca_path);
  SetClientText(client, MYSQL_OPT_SSL_CERT, settings.ssl_certificate);
  SetClientText(client, MYSQL_OPT_SSL_KEY, settings.ssl_key);
  SetClientText(client, MYSQL_OPT_SSL_CIPHER, settings.ssl_cipher);
  SetClientText(client, MYSQL_OPT_SSL_CRL, settings.ssl_crl);
  SetClientText(client, MYSQL_OPT_SSL_CRLPATH, settings.ssl_crl_path);
  SetClientText(client, MARIADB_OPT_TLS_VERSION, settings.tls_version);
}

SqlError ClientLibraryError(unsigned number, std::string message) {
  return SqlError(static_cast<ErrorCode>(number), "HY000", std::move(message));
}

}  // namespace

SourceDescription SourceConnection::Open(const SourceSettings& settings, uint32_t server_id,
                                         const std::string& server_uuid, unsigned read_timeout_s) {
  Close();
  client_ = mysql_init(nullptr);
  if (client_ == nullptr) throw std::bad_alloc();
  server_id_ = server_id;
  SetOptions(settings, read_timeout_s);
  const bool is_local = settings.is_production();
  if (mysql_real_connect(client_, is_local ? "localhost" : settings.host.c_str(),
                         settings.user.c_str(), settings.password.c_str(), nullptr,
                         static_cast<unsigned>(settings.port),
                         is_local ? settings.production_socket.c_str() : nullptr, 0) == nullptr) {
    ThrowLastError();
  }
  if (settings.ssl != 0 && mysql_get_ssl_cipher(client_) == nullptr)
    throw ClientLibraryError(CR_SSL_CONNECTION_ERROR, "the source does not offer TLS");
  {
    MutexLock lock(mutex_);
    socket_ = ::fcntl(mysql_get_socket(client_), F_DUPFD_CLOEXEC, 0);
    if (interrupted_ || socket_ < 0) throw ClientLibraryError(CR_SERVER_LOST, "connection closed");
  }
  return Introduce(settings, server_uuid);
}

void SourceConnection::SetOptions(const SourceSettings& settings, unsigned read_timeout_s) {
  const unsigned protocol = settings.is_production() ? MYSQL_PROTOCOL_SOCKET : MYSQL_PROTOCOL_TCP;
  const unsigned local_infile = 0;
  const size_t max_packet_bytes = binlog::kMaxEventBytes + 1024;
  mysql_options(client_, MYSQL_OPT_PROTOCOL, &protocol);
  mysql_options(client_, MYSQL_OPT_LOCAL_INFILE, &local_infile);
  mysql_options(client_, MYSQL_OPT_CONNECT_TIMEOUT, &kSourceConnectTimeoutS);
  mysql_options(client_, MYSQL_OPT_READ_TIMEOUT, &read_timeout_s);
  mysql_options(client_, MYSQL_OPT_WRITE_TIMEOUT, &read_timeout_s);
  mysql_options(client_, MYSQL_OPT_MAX_ALLOWED_PACKET, &max_packet_bytes);
  mysql_options(client_, MYSQL_SET_CHARSET_NAME, "utf8mb4");
  // A server chooses the plugin, and some plugins send the password as it is.
  mysql_options(client_, MARIADB_OPT_RESTRICTED_AUTH,
                "mysql_native_password,caching_sha2_password,sha256_password,client_ed25519");
  SetClientText(client_, MYSQL_OPT_BIND, settings.bind_address);
  SetClientText(client_, MYSQL_SERVER_PUBLIC_KEY, settings.public_key_path);
  if (settings.compression_algorithms.contains("zlib"))
    mysql_options(client_, MYSQL_OPT_COMPRESS, nullptr);
  if (settings.ssl != 0) SetClientTls(client_, settings);
}

SourceDescription SourceConnection::Introduce(const SourceSettings& settings,
                                              const std::string& server_uuid) {
  SourceDescription source;
  source.dialect = {.is_mariadb = mariadb_connection(client_) != 0,
                    .version = static_cast<uint32_t>(mysql_get_server_version(client_)),
                    .lower_case_table_names = static_cast<uint32_t>(
                        std::atoi(Query("SELECT @@GLOBAL.lower_case_table_names").c_str())),
                    .default_storage_engine = Query("SELECT @@GLOBAL.default_storage_engine")};
  source.server_id = static_cast<uint32_t>(std::atoll(Query("SELECT @@GLOBAL.server_id").c_str()));
  source.time_s = std::atoll(Query("SELECT UNIX_TIMESTAMP()").c_str());
  if (!source.dialect.is_mariadb) source.uuid = Query("SELECT @@GLOBAL.server_uuid");
  // The source reads these user variables, under names that depend on its version. Capability 4
  // makes MariaDB send its own events instead of substitutes.
  Query(fmt::format(
      "SET @master_binlog_checksum = @@GLOBAL.binlog_checksum, "
      "@source_binlog_checksum = @@GLOBAL.binlog_checksum, @master_heartbeat_period = {0}, "
      "@source_heartbeat_period = {0}, @slave_uuid = '{1}', @replica_uuid = '{1}', "
      "@mariadb_slave_capability = 4",
      settings.heartbeat_period_ms * 1'000'000, server_uuid));
  source.checksums = Query("SELECT @master_binlog_checksum") != "NONE";
  std::string registration;
  PutFixed(&registration, server_id_);
  registration.append(13, '\0');  // No host, user, password, port, rank or source ID.
  Send(kComRegisterReplica, registration, /*has_reply=*/true);
  return source;
}

void SourceConnection::Close() {
  if (client_ != nullptr) mysql_close(std::exchange(client_, nullptr));
  MutexLock lock(mutex_);
  if (socket_ >= 0) ::close(std::exchange(socket_, -1));
}

void SourceConnection::Interrupt() {
  MutexLock lock(mutex_);
  interrupted_ = true;
  if (socket_ >= 0) ::shutdown(socket_, SHUT_RDWR);
}

void SourceConnection::RequestEvents(const binlog::SourcePosition& position) {
  if (position.offset > UINT32_MAX) {
    throw MakeError(ErrorCode::kReplicaFatalError,
                    "the protocol cannot request a position beyond 4 GiB; use SOURCE_AUTO_POSITION "
                    "or continue at the start of the next file");
  }
  std::string request;
  PutFixed(&request, static_cast<uint32_t>(position.offset));
  PutFixed<uint16_t>(&request, 0);  // Flags.
  PutFixed(&request, server_id_);
  Send(kComBinlogDump, request + position.file, /*has_reply=*/false);
}

void SourceConnection::RequestEvents(const binlog::GtidSet& executed) {
  constexpr uint16_t kThroughGtid = 4;
  const std::string gtids = executed.Encode();
  std::string request;
  PutFixed(&request, kThroughGtid);
  PutFixed(&request, server_id_);
  PutFixed<uint32_t>(&request, 0);  // The length of the file name.
  PutFixed(&request, binlog::kFirstEventPosition);
  PutFixed(&request, static_cast<uint32_t>(gtids.size()));
  Send(kComBinlogDumpGtid, request + gtids, /*has_reply=*/false);
}

std::string_view SourceConnection::ReadEvent() {
  const unsigned long length = mysql_net_read_packet(client_);
  if (length == packet_error) ThrowLastError();
  const std::string_view packet(reinterpret_cast<const char*>(client_->net.read_pos), length);
  if (!packet.starts_with('\0'))
    throw ClientLibraryError(CR_SERVER_LOST, "the source ended the stream of events");
  return packet.substr(1);
}

std::string SourceConnection::Query(const std::string& sql) {
  if (mysql_real_query(client_, sql.data(), sql.size()) != 0) ThrowLastError();
  const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> result(mysql_store_result(client_),
                                                                        mysql_free_result);
  if (mysql_errno(client_) != 0) ThrowLastError();
  const MYSQL_ROW row = result == nullptr ? nullptr : mysql_fetch_row(result.get());
  return row == nullptr || row[0] == nullptr ? "" : row[0];
}

void SourceConnection::Send(uint8_t command, std::string_view arguments, bool has_reply) {
  if (client_->methods->db_command(client_, static_cast<enum_server_command>(command),
                                   arguments.data(), arguments.size(),
                                   /*skipp_check=*/has_reply ? 0 : 1, nullptr) != 0) {
    ThrowLastError();
  }
}

void SourceConnection::ThrowLastError() {
  const unsigned number = mysql_errno(client_);
  throw ClientLibraryError(number == 0 ? CR_SERVER_LOST : number, mysql_error(client_));
}

}  // namespace sixfold::replication
