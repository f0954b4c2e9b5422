// SourceConnection is one client connection to an external source, through MariaDB Connector/C.
//
// Every function blocks, and throws SqlError with the number of the source or of the client
// library. One thread uses the connection; any thread may call Interrupt().
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/mutex.h"
#include "core/engine/binlog/decode/source_transaction.h"
#include "core/engine/replication/source_settings.h"

struct st_mysql;

namespace sixfold::replication {

struct SourceDescription {
  uint32_t server_id = 0;
  std::string uuid;  // Empty for MariaDB.
  binlog::SourceDialect dialect;
  bool checksums = false;
  int64_t time_s = 0;
};

class SourceConnection {
 public:
  SourceConnection() = default;
  ~SourceConnection() { Close(); }
  SourceConnection(const SourceConnection&) = delete;
  SourceConnection& operator=(const SourceConnection&) = delete;

  /// Logs in and introduces this replica. A read fails if nothing arrives for `read_timeout_s`.
  SourceDescription Open(const SourceSettings& settings, uint32_t server_id,
                         const std::string& server_uuid, unsigned read_timeout_s);
  void Close();

  /// Asks for the events from `position` on.
  void RequestEvents(const binlog::SourcePosition& position);
  /// Asks for the transactions that are not in `executed`.
  void RequestEvents(const binlog::GtidSet& executed);
  /// Returns the next event, which is valid until the next call.
  std::string_view ReadEvent();

  /// Makes the current and all later reads fail. It does not shorten a login that is in progress.
  void Interrupt();

 private:
  void SetOptions(const SourceSettings& settings, unsigned read_timeout_s);
  SourceDescription Introduce(const SourceSettings& settings, const std::string& server_uuid);
  /// Runs a statement, and returns the first value of its result, if there is one.
  std::string Query(const std::string& sql);
  void Send(uint8_t command, std::string_view arguments, bool has_reply);
  [[noreturn]] void ThrowLastError();

  st_mysql* client_ = nullptr;
  uint32_t server_id_ = 0;

  Mutex mutex_;
  int socket_ ABSL_GUARDED_BY(mutex_) = -1;  // A duplicate, because the library may close its own.
  bool interrupted_ ABSL_GUARDED_BY(mutex_) = false;
};

}  // namespace sixfold::replication
