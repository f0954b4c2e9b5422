// Parses the commands with which a client asks for the binary log. Each function takes the packet
// without its command byte, and throws ER_MALFORMED_PACKET (1835) if it is invalid.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/engine/binlog/gtid_set.h"

namespace sixfold::server {

/// The contents of COM_REGISTER_SLAVE that SHOW REPLICAS displays.
struct ReplicaRegistration {
  uint32_t server_id = 0;
  std::string host;
  uint16_t port = 0;
};

struct DumpRequest {
  std::string file;  // If empty, the server chooses the file.
  uint64_t position = 0;
  /// The transactions that the client has. It is set for COM_BINLOG_DUMP_GTID.
  std::optional<binlog::GtidSet> executed;
  bool follows = true;  // False if the dump ends at the end of the log.
};

ReplicaRegistration ParseReplicaRegistration(std::string_view body);
/// Parses COM_BINLOG_DUMP.
DumpRequest ParsePositionDump(std::string_view body);
/// Parses COM_BINLOG_DUMP_GTID.
DumpRequest ParseGtidDump(std::string_view body);

}  // namespace sixfold::server
