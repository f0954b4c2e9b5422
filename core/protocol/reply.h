// Writes the server's reply packets: OK, ERR, EOF, column definitions and LOCAL INFILE requests.
// All values are plain integers and bytes, so the protocol layer does not depend on SQL types.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/protocol/constants.h"

namespace sixfold::protocol {

class OutputBuffer;

/// Holds the changes to the session since the last OK packet, for clients that use session
/// tracking.
struct SessionChanges {
  std::vector<std::pair<std::string, std::string>> variables;  // Pairs of name and new value.
  bool schema_changed = false;
  std::string schema;
  bool state_changed = false;
  bool transaction_changed = false;
  std::string transaction_state;  // Eight characters, such as "T_______".

  bool empty() const {
    return variables.empty() && !schema_changed && !state_changed && !transaction_changed;
  }
};

/// Holds the fields of an OK packet.
struct OkPacket {
  uint64_t affected_rows = 0;
  uint64_t last_insert_id = 0;
  uint16_t status = 0;
  uint16_t warnings = 0;
  std::string_view info;
  const SessionChanges* changes = nullptr;  // Null if there are no changes.
};

/// Writes an OK packet. Session changes are included only if the client tracks them.
void WriteOk(OutputBuffer* out, Capabilities capabilities, const OkPacket& ok);
/// Writes the end of a result set: an OK packet with header 0xfe if the client uses
/// CLIENT_DEPRECATE_EOF, and an EOF packet otherwise.
void WriteResultEnd(OutputBuffer* out, Capabilities capabilities, const OkPacket& ok);
/// Writes the EOF packet between column definitions and rows, unless the client uses
/// CLIENT_DEPRECATE_EOF.
void WriteEofUnlessDeprecated(OutputBuffer* out, Capabilities capabilities, uint16_t status,
                              uint16_t warnings);
/// Writes an EOF packet regardless of the client's capabilities.
void WriteEof(OutputBuffer* out, uint16_t status, uint16_t warnings);
/// Discards any unfinished packet and writes an ERR packet. The message is truncated to 2048 bytes,
/// and an SQLSTATE that is not five characters long is replaced by HY000.
void WriteError(OutputBuffer* out, uint16_t number, std::string_view sqlstate,
                std::string_view message);

/// Holds the metadata of one result column. `table` and `name` are aliases if the query uses any.
struct ColumnDefinition {
  std::string_view schema;
  std::string_view table;
  std::string_view original_table;
  std::string_view name;
  std::string_view original_name;
  uint16_t collation = kCollationUtf8mb4;
  uint32_t length = 0;
  FieldType type = FieldType::kNull;
  uint16_t flags = 0;
  uint8_t decimals = 0;
};

void WriteColumnCount(OutputBuffer* out, uint64_t count);
void WriteColumnDefinition(OutputBuffer* out, const ColumnDefinition& column);
/// Writes a column definition for COM_FIELD_LIST, which adds a default value. That value is always
/// NULL.
void WriteFieldListDefinition(OutputBuffer* out, const ColumnDefinition& column);

/// Writes the first packet of the reply to COM_STMT_PREPARE.
void WritePrepareOk(OutputBuffer* out, uint32_t statement_id, uint16_t columns, uint16_t parameters,
                    uint16_t warnings);
/// Asks the client to send a file. The client replies with packets of file data, followed by an
/// empty packet.
void WriteLocalInfileRequest(OutputBuffer* out, std::string_view file_name);

}  // namespace sixfold::protocol
