#include "core/server/replication/source/dump_request.h"

#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/wire_reader.h"

namespace sixfold::server {
namespace {

/// Reads the flags and the server ID. As in MySQL, a client without an ID does not follow the log.
bool ReadWhetherDumpFollows(protocol::WireReader* in) {
  constexpr uint16_t kNonBlocking = 1;
  const uint16_t flags = in->U16();
  return in->U32() != 0 && (flags & kNonBlocking) == 0;
}

}  // namespace

ReplicaRegistration ParseReplicaRegistration(std::string_view body) {
  protocol::WireReader in(body);
  ReplicaRegistration registration{in.U32(), std::string(in.Bytes(in.U8()))};
  in.Bytes(in.U8());  // The user.
  in.Bytes(in.U8());  // The password.
  registration.port = in.U16();
  if (!in.ok()) throw MakeError(ErrorCode::kMalformedPacket);
  return registration;
}

DumpRequest ParsePositionDump(std::string_view body) {
  protocol::WireReader in(body);
  DumpRequest request{.position = in.U32()};
  request.follows = ReadWhetherDumpFollows(&in);
  request.file = in.NulStringOrRest();
  if (!in.ok()) throw MakeError(ErrorCode::kMalformedPacket);
  return request;
}

DumpRequest ParseGtidDump(std::string_view body) {
  protocol::WireReader in(body);
  DumpRequest request{.follows = ReadWhetherDumpFollows(&in)};
  const std::string_view file = in.Bytes(in.U32());
  request.file = file.substr(0, file.find('\0'));
  request.position = in.U64();
  const std::string_view gtids = in.empty() ? "" : in.Bytes(in.U32());
  request.executed = gtids.empty() ? binlog::GtidSet() : binlog::GtidSet::Decode(gtids);
  if (!in.ok() || !request.executed) throw MakeError(ErrorCode::kMalformedPacket);
  return request;
}

}  // namespace sixfold::server
