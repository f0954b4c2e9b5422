// ResultRelay passes the result sets of a forwarded statement from the writer's messages to the
// reader's client. It is the counterpart of ForwardedReplyWriter.
#pragma once

#include <string_view>
#include <vector>

#include "core/base/bytes.h"
#include "core/server/dispatch/reply_writer.h"
#include "core/server/replication/forwarding/messages.h"

namespace sixfold::server::forwarding {

class ResultRelay {
 public:
  /// Relays the single result set of a query to `rows`.
  explicit ResultRelay(exec::ResultSink& rows) : rows_(rows) {}
  /// Relays the results of a stored procedure to `reply`.
  explicit ResultRelay(ReplyWriter& reply) : rows_(reply), procedure_(&reply) {}

  /// Relays one message. Returns InvalidArgument if it is malformed or out of order. Throws the
  /// errors of the receiver.
  Status Relay(MessageType type, std::string_view body);

 private:
  Status ReadColumns(ByteReader& in);
  Status ReadRows(ByteReader& in, types::RowBatch* batch) const;
  Status RelayRows(MessageType type, ByteReader& in);
  Status RelayProcedureMessage(MessageType type, ByteReader& in);

  exec::ResultSink& rows_;
  ReplyWriter* const procedure_ = nullptr;
  std::vector<plan::ResultColumn> columns_;
  bool in_rows_ = false;
};

}  // namespace sixfold::server::forwarding
