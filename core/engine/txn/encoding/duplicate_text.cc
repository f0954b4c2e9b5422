#include "core/engine/txn/encoding/duplicate_text.h"

#include "core/base/arena.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/data_type.h"
#include "core/engine/types/key_array.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"
#include "core/engine/types/text/message_text.h"

namespace sixfold::txn {
namespace {

std::string BitBytes(uint64_t bits, uint32_t length) {
  std::string bytes;
  for (uint32_t count = (length + 7) / 8; count > 0; --count)
    bytes.push_back(static_cast<char>(bits >> (8 * (count - 1))));
  return bytes;
}

void AppendDuplicateValue(const types::Value& value, const types::DataType& type,
                          uint32_t prefix_length, const types::ConversionContext& context,
                          std::string* out) {
  if (value.is_null()) {
    out->append("NULL");
    return;
  }
  if (type.id == types::TypeId::kBit) {
    *out +=
        types::ValueInMessage(BitBytes(value.uint_value(), type.length), &types::kBinaryCollation);
    return;
  }
  std::string_view text = types::ToText(value, type, context);
  const bool binary = type.collation != nullptr && type.collation->IsBinary();
  if (prefix_length != 0) {
    const types::Charset& charset = binary ? types::kBinaryCharset : *type.collation->charset;
    text = text.substr(0, types::PrefixBytes(charset, text, prefix_length));
  }
  // Omit the zero bytes with which BINARY values are padded.
  if (type.id == types::TypeId::kBinary) text = text.substr(0, text.find_last_not_of('\0') + 1);
  *out += types::ValueInMessage(text, type.collation);
}

}  // namespace

std::string DuplicateText(const catalog::TableDef& table, const catalog::IndexDef& index,
                          std::span<const types::Value> row, const types::TimeZone* zone) {
  std::string out;
  Arena arena;
  types::ConversionContext context;
  context.time_zone = zone != nullptr ? zone : &types::TimeZone::Utc();
  context.arena = &arena;
  for (const catalog::KeyPart& part : index.parts) {
    if (!out.empty()) out += '-';
    const std::optional<types::DataType>& elements = table.columns[part.column].elements;
    if (elements && !row[part.column].is_null()) {
      out += types::KeyArrayText(row[part.column].bytes(), *elements);
      continue;
    }
    AppendDuplicateValue(row[part.column], table.columns[part.column].type, part.prefix_length,
                         context, &out);
  }
  return out;
}

}  // namespace sixfold::txn
