#include "core/server/replication/forwarding/result_relay.h"

#include "core/server/replication/forwarding/value_encoding.h"

namespace sixfold::server::forwarding {
namespace {

Status UnexpectedResultMessage(MessageType type) {
  return InvalidArgument("the writer sent the unexpected message {}", static_cast<int>(type));
}

}  // namespace

Status ResultRelay::Relay(MessageType type, std::string_view body) {
  ByteReader in(body);
  if (in_rows_) return RelayRows(type, in);
  if (type == MessageType::kBeginRows && (procedure_ != nullptr || columns_.empty())) {
    RETURN_IF_ERROR(ReadColumns(in));
    in_rows_ = true;
    rows_.BeginRows(columns_);
    return OkStatus();
  }
  if (procedure_ != nullptr) return RelayProcedureMessage(type, in);
  return type == MessageType::kBeginReply ? OkStatus() : UnexpectedResultMessage(type);
}

Status ResultRelay::RelayRows(MessageType type, ByteReader& in) {
  if (type == MessageType::kEndRows) {
    in_rows_ = false;
    rows_.EndRows();
    return OkStatus();
  }
  if (type != MessageType::kAddRows) return UnexpectedResultMessage(type);
  types::RowBatch batch(static_cast<uint32_t>(columns_.size()), 0);
  RETURN_IF_ERROR(ReadRows(in, &batch));
  rows_.AddRows(batch);
  return OkStatus();
}

Status ResultRelay::RelayProcedureMessage(MessageType type, ByteReader& in) {
  switch (type) {
    case MessageType::kBeginReply:
      procedure_->BeginReply();
      return OkStatus();
    case MessageType::kEndProgramResult:
      procedure_->EndProgramResult();
      return OkStatus();
    case MessageType::kAbandonProgramResult:
      procedure_->AbandonProgramResult(/*has_rows=*/in.Fixed<uint8_t>() != 0);
      return OkStatus();
    case MessageType::kOutParameters: {
      RETURN_IF_ERROR(ReadColumns(in));
      types::RowBatch row(static_cast<uint32_t>(columns_.size()), 0);
      RETURN_IF_ERROR(ReadRows(in, &row));
      procedure_->WriteOutParameters(columns_, row);
      return OkStatus();
    }
    default:
      return UnexpectedResultMessage(type);
  }
}

Status ResultRelay::ReadColumns(ByteReader& in) {
  columns_.clear();
  for (uint64_t left = in.Varint(); left > 0; --left) {
    ASSIGN_OR_RETURN(plan::ResultColumn column, ReadColumn(in));
    columns_.push_back(std::move(column));
  }
  return columns_.empty() ? InvalidArgument("a result set has no columns") : OkStatus();
}

Status ResultRelay::ReadRows(ByteReader& in, types::RowBatch* batch) const {
  const auto rows = in.Fixed<uint32_t>();
  // Each value takes at least one byte.
  if (rows == 0 || uint64_t{rows} * columns_.size() > in.remaining())
    return InvalidArgument("a batch of rows is truncated");
  batch->Reserve(rows);
  batch->set_rows(rows);
  for (uint32_t row = 0; row < rows; ++row) {
    for (uint32_t column = 0; column < batch->column_count(); ++column) {
      ASSIGN_OR_RETURN(batch->at(column, row), ReadValue(in, batch->arena()));
    }
  }
  return OkStatus();
}

}  // namespace sixfold::server::forwarding
