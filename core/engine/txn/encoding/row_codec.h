// Encodes and decodes stored rows (see docs/internals/formats/rows.md). A cell is located by its
// column's storage id. A row therefore stays readable after ADD COLUMN or DROP COLUMN without being
// rewritten, and one column can be decoded without touching the others.
//
//   u8       format version (1 or 2) in the low 4 bits; flags kWideOffsets and kHasExternal
//   varint   n, the number of cells; cell i belongs to storage id i + 1
//   bits     n null flags (1 means NULL or dropped), padded to whole bytes
//   bits     n external flags, padded to whole bytes; present only with kHasExternal
//   u16/u32  n end offsets into the cell data; u32 with kWideOffsets
//   bytes    the cell data
//
// A cell is encoded according to its column's type:
//
//   integer, temporal   the fewest little-endian bytes that hold the value; none for 0
//   FLOAT, DOUBLE       4 and 8 bytes
//   DECIMAL             as encoded by types::Decimal
//   ENUM, SET           the member index or the bit mask, as an unsigned integer
//   JSON                the binary form; in version 1, the text
//   other types         the bytes of the value
//
// An external cell holds a varint blob id and a varint length. Its value is stored out of row, in
// chunks under index id 0.
//
// Stored bytes are untrusted input. A row that cannot be parsed raises ER_NOT_KEYFILE (1034).
//
// A cell is the stored value of one column. A storage id (ColumnDef::storage_id) is a number that
// identifies a column and is never reused within its table.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/ids.h"
#include "core/engine/types/value.h"

namespace sixfold::catalog {
struct ColumnDef;
struct TableDef;
}  // namespace sixfold::catalog
namespace sixfold::types {
struct DataType;
}

namespace sixfold::txn {

inline constexpr uint8_t kRowFormatVersion = 1;
/// The format version of rows that contain a JSON value. Older releases, which would misread binary
/// JSON as text, reject this version.
inline constexpr uint8_t kRowFormatWithBinaryJson = 2;
/// The maximum size of a string or JSON value inside a row. Longer values are stored out of row.
inline constexpr size_t kMaxInlineBytes = 16 * 1024;
inline constexpr size_t kBlobChunkBytes = 64 * 1024;

/// Refers to a value that is stored out of row.
struct ExternalCell {
  uint64_t blob = 0;
  uint64_t length = 0;
};

/// Throws ER_NOT_KEYFILE (1034), which reports a stored row that cannot be parsed.
[[noreturn]] void ThrowCorruptRow();

/// Parses the header of a stored row and locates its cells. It points into the stored bytes, which
/// must outlive it.
class RowDecoder {
 public:
  /// Creates the decoder of a row that has no cells.
  RowDecoder() = default;
  explicit RowDecoder(std::string_view stored) {
    if (!ParseShortHeader(stored)) ParseAnyHeader(stored);
  }

  struct Cell {
    bool present = false;  // False if the row was written before the column was added.
    bool null = false;
    bool external = false;
    std::string_view bytes;
  };
  /// Returns the cell of the column with this storage id.
  Cell Find(uint32_t storage_id) const;
  bool has_external() const { return external_ != nullptr; }

 private:
  /// Parses the usual header, which has no flags and fewer than 128 cells. Returns false for any
  /// other header.
  bool ParseShortHeader(std::string_view stored);
  void ParseAnyHeader(std::string_view stored);
  static bool Bit(const uint8_t* bits, uint32_t i) { return (bits[i / 8] >> (i % 8)) & 1; }
  /// Returns the offset at which cell `i` ends.
  uint32_t EndOf(uint32_t i) const {
    return wide_ ? LoadFixed<uint32_t>(offsets_ + size_t{4} * i)
                 : LoadFixed<uint16_t>(offsets_ + size_t{2} * i);
  }

  uint32_t cells_ = 0;
  bool wide_ = false;
  const uint8_t* nulls_ = nullptr;
  const uint8_t* external_ = nullptr;
  const char* offsets_ = nullptr;
  std::string_view data_;
};

inline bool RowDecoder::ParseShortHeader(std::string_view stored) {
  if (stored.size() < 2) return false;
  const auto* bytes = reinterpret_cast<const uint8_t*>(stored.data());
  const uint8_t version = bytes[0], cells = bytes[1];
  const size_t offsets = 2 + (cells + 7) / 8, data = offsets + size_t{2} * cells;
  const bool has_no_flags = version == kRowFormatVersion || version == kRowFormatWithBinaryJson;
  if (!has_no_flags || cells >= 128 || data > stored.size()) return false;
  cells_ = cells;
  nulls_ = bytes + 2;
  offsets_ = stored.data() + offsets;
  data_ = {stored.data() + data, stored.size() - data};
  return true;
}

inline RowDecoder::Cell RowDecoder::Find(uint32_t storage_id) const {
  DCHECK(storage_id > 0);
  const uint32_t i = storage_id - 1;
  if (i >= cells_) return {};
  if (Bit(nulls_, i)) return {.present = true, .null = true};
  const uint32_t begin = i == 0 ? 0 : EndOf(i - 1), end = EndOf(i);
  if (begin > end || end > data_.size()) ThrowCorruptRow();
  return {.present = true,
          .external = external_ != nullptr && Bit(external_, i),
          .bytes = {data_.data() + begin, end - begin}};
}

ExternalCell ParseExternalCell(std::string_view cell);

/// Decodes an inline cell. Strings point into `cell`. Decimals, SET values and JSON converted from
/// text are allocated in `arena`.
types::Value DecodeCell(std::string_view cell, const types::DataType& type, Arena* arena);
/// Returns the column's value for rows that were written before the column was added.
types::Value DecodeInstantDefault(const catalog::ColumnDef& column, Arena* arena);

/// Appends the inline encoding of `value`.
void AppendCell(std::string* out, const types::Value& value, const types::DataType& type);

/// Appends the encoding of a full row. Column i is stored as an external cell if
/// `external[i].length` is not 0. `external` may be empty if there are no such columns.
void EncodeRow(std::string* out, const catalog::TableDef& table, std::span<const types::Value> row,
               std::span<const ExternalCell> external);
/// Returns true if any value of `row` must be stored out of row.
bool NeedsExternal(const catalog::TableDef& table, std::span<const types::Value> row);
/// Returns true if `value` must be stored out of row.
bool IsExternalValue(const types::DataType& type, const types::Value& value);

}  // namespace sixfold::txn
