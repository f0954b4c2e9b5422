// WireSink writes the rows of a result set directly into a connection's output buffer, as packets
// of MySQL's text or binary protocol. BeginRows() chooses the encoding of each column once, so that
// writing a row needs no allocation.
//
// While the statement runs, the buffer is sent without blocking: first at 32 KiB, and then whenever
// it has grown by kFlushBytes. If the client does not read, the buffer grows to kMaxBytes, and then
// the statement waits for the client. WireSink does not write the packet that ends the result set,
// because that must follow the commit.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/engine/exec/result_sink.h"
#include "core/protocol/constants.h"
#include "core/protocol/output_buffer.h"

namespace sixfold::types {
struct Charset;
struct Collation;
class TimeZone;
}  // namespace sixfold::types

namespace sixfold::server {

class Session;

/// Describes how the values of one column are encoded.
struct WireColumn {
  enum class Form : uint8_t {
    kTiny,
    kShort,
    kLong,
    kLongLong,
    kFloat,
    kDouble,
    kDecimal,
    kBytes,
    kDate,
    kTime,
    kDatetime,
    kBit,
    kJson,
  };
  Form form = Form::kBytes;
  bool is_unsigned = false;
  uint8_t scale = 31;     // The number of fractional digits. 31 means as many as needed.
  uint32_t zerofill = 0;  // The width to pad to with zeros, or 0.
  /// The length of a BIT value in bytes.
  uint8_t bit_bytes = 0;
  /// The source character set, or null if no conversion is needed.
  const types::Charset* from = nullptr;
  const types::Charset* to = nullptr;
  bool ascii_compatible = false;          // True if ASCII text needs no conversion.
  const types::TimeZone* zone = nullptr;  // The session's time zone, for TIMESTAMP columns.
};

/// Writes a column definition packet, with names in the character set of `results`. `with_default`
/// selects the form for COM_FIELD_LIST.
void WriteColumnMetadata(protocol::OutputBuffer* out, const plan::ResultColumn& column,
                         const types::Collation* results, bool with_default);
/// Returns the encoding for values of `type`. `results` is the collation of results, or null for no
/// conversion. `computed` is true for an expression, whose YEAR values are written as plain
/// numbers: 0 rather than 0000.
WireColumn MakeWireColumn(const types::DataType& type, const types::Collation* results,
                          const types::TimeZone* zone, bool computed = false);

/// Sends a result set to the client. AddRows() throws ER_QUERY_INTERRUPTED (1317) if the client has
/// disconnected.
class WireSink final : public exec::ResultSink {
 public:
  enum class Protocol { kText, kBinary };

  /// `flush` must send the buffer, completely if `wait` is true, and return false if the client has
  /// disconnected. `extra_status` is added to the status flags that follow the column definitions.
  WireSink(Session& session, protocol::OutputBuffer* out, Protocol protocol, uint16_t extra_status,
           std::function<bool(bool wait)> flush);

  void BeginRows(std::span<const plan::ResultColumn> columns) override;
  void AddRows(const types::RowBatch& batch) override;
  void EndRows() override {}

 private:
  void AddTextRow(const types::RowBatch& batch, uint32_t row);
  void AddBinaryRow(const types::RowBatch& batch, uint32_t row);

  Session& session_;
  protocol::OutputBuffer& out_;
  const Protocol protocol_;
  const uint16_t extra_status_;
  std::function<bool(bool)> flush_;
  std::vector<WireColumn> columns_;
  std::string scratch_;
  size_t flush_at_ = 32 * 1024;  // The size of the buffer at which it is sent next.
};

/// Stores the rows of a cursor for COM_STMT_FETCH, as consecutive payloads of the binary protocol.
class CursorSink final : public exec::ResultSink {
 public:
  explicit CursorSink(Session& session) : session_(session) {}
  void BeginRows(std::span<const plan::ResultColumn> columns) override;
  void AddRows(const types::RowBatch& batch) override;
  void EndRows() override {}

  const std::vector<plan::ResultColumn>& columns() const { return columns_; }
  size_t row_count() const { return ends_.size(); }
  std::string_view row(size_t index) const {
    const size_t begin = index == 0 ? 0 : ends_[index - 1];
    return rows_.view().substr(begin, ends_[index] - begin);
  }

 private:
  Session& session_;
  std::vector<plan::ResultColumn> columns_;
  std::vector<WireColumn> wire_;
  protocol::OutputBuffer rows_;
  std::vector<size_t> ends_;
  std::string scratch_;
};

}  // namespace sixfold::server
