#include "core/engine/binlog/decode/event_reader.h"

#include "core/base/check.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::binlog {

void ThrowCorruptEvent(std::string_view problem) {
  throw MakeError(ErrorCode::kReplicaCorruptEvent, problem);
}

void ThrowUnsupportedEvent(std::string_view problem) {
  throw MakeError(ErrorCode::kReplicaFatalError, problem);
}

uint64_t EventReader::LittleEndian(size_t width) {
  CHECK_LE(width, sizeof(uint64_t));
  uint64_t number = 0;
  if (width != 0) std::memcpy(&number, Bytes(width).data(), width);
  return number;
}

uint64_t EventReader::BigEndian(size_t width) {
  CHECK_LE(width, sizeof(uint64_t));
  uint64_t number = 0;
  for (const char byte : Bytes(width)) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

uint64_t EventReader::Packed() {
  const uint8_t first = Byte();
  if (first < 0xfb) return first;
  if (first == 0xfc) return LittleEndian(2);
  if (first == 0xfd) return LittleEndian(3);
  if (first == 0xfe) return LittleEndian(8);
  ThrowCorruptEvent("a length is not valid");
}

}  // namespace sixfold::binlog
