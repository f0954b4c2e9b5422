#include "core/engine/exec/pushdown/scan_messages.h"

#include "core/base/version.h"
#include "core/engine/exec/pushdown/expression_codec.h"
#include "core/engine/exec/pushdown/request_environment.h"
#include "core/engine/exec/pushdown/stored_columns.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/query/block.h"

namespace sixfold::exec::pushdown {
namespace {

void PutExpressions(std::string* out, const auto& expressions, const TableAccess& access,
                    Execution& execution) {
  PutVarint(out, expressions.size());
  for (const Expression* expression : expressions)
    PutExpression(out, *expression, access, execution.parameters());
}

void PutGrouping(std::string* out, const QueryBlock& grouping, const TableAccess& access,
                 Execution& execution) {
  PutExpressions(out, grouping.group_by, access, execution);
  PutVarint(out, grouping.aggregates.size());
  for (const Aggregate& aggregate : grouping.aggregates) {
    PutFixed(out, aggregate.kind);
    PutExpressions(out, aggregate.args, access, execution);
  }
  PutExpressions(out, grouping.first_values, access, execution);
}

}  // namespace

std::optional<std::string> EncodeProgram(const plan::TableScan& scan, const QueryBlock* grouping,
                                         Execution& execution) try {
  std::string program;
  PutSessionSettings(&program, execution.environment());
  PutStoredColumns(&program, scan.access);
  PutExpressions(&program, scan.filters, scan.access, execution);
  PutVarint(&program, grouping != nullptr);
  if (grouping != nullptr) PutGrouping(&program, *grouping, scan.access, execution);
  if (program.size() > kMaxProgramBytes) return std::nullopt;
  return program;
} catch (const Refusal&) {
  return std::nullopt;
}

std::string EncodeRequest(const ScanLimits& limits, std::string_view program) {
  std::string request;
  PutLengthPrefixed(&request, kVersion);
  PutVarint(&request, limits.time_us);
  PutVarint(&request, limits.split_keys);
  return request.append(program);
}

ScanLimits TakeRequestHeader(ByteReader& in) {
  Require(in.LengthPrefixed() == kVersion, "the instance runs another version of Sixfold");
  const ScanLimits limits{TakeNumber(in, kMaxScanTimeUs), TakeNumber(in, kMaxSplitKeys)};
  Require(in.remaining() <= kMaxProgramBytes, "the request is too long");
  return limits;
}

std::string EncodeReply(const ScanReply& reply) {
  std::string bytes;
  PutVarint(&bytes, reply.rows_examined);
  PutVarint(&bytes, reply.resume_keys.size());
  for (const std::string& key : reply.resume_keys) PutLengthPrefixed(&bytes, key);
  PutVarint(&bytes, reply.row_count);
  return bytes.append(reply.rows);
}

StatusOr<ScanReply> DecodeReply(std::string_view bytes) {
  ByteReader in(bytes);
  ScanReply reply{.rows_examined = in.Varint()};
  for (uint64_t left = in.Varint(); left > 0 && in.ok(); --left)
    reply.resume_keys.emplace_back(in.LengthPrefixed());
  reply.row_count = in.Varint();
  if (!in.ok()) return Corrupt("the reply to a pushed-down scan is malformed");
  reply.rows = in.rest();
  return reply;
}

}  // namespace sixfold::exec::pushdown
