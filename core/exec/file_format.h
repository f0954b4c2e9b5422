// What LOAD DATA and SELECT … INTO OUTFILE agree on, so that one reads what the other wrote
// (manual: "LOAD DATA Statement", "Field and Line Handling").
#pragma once

#include <string_view>

#include "core/sql/ast/select.h"
#include "core/types/metadata.h"
#include "core/types/text/collation.h"

namespace sixfold::exec {

/// Nothing stands between fields: each has the width of its column.
inline bool HasFixedRows(const sql::FileFormat& format) {
  return format.fields_terminated.empty() && format.fields_enclosed.empty();
}

/// In bytes.
inline size_t FixedWidthOf(const types::DataType& type) {
  return type.IsString() ? types::CharacterOctetLength(type) : types::DisplayLength(type);
}

/// The bytes of the character that `text` (not empty) begins with, where a later one of them could
/// be taken for a mark, as the \ that ends some characters of sjis, gbk and big5; else 1.
inline size_t InseparableBytes(const types::Charset& charset, std::string_view text) {
  return charset.kind == types::CharsetKind::kMultiByte ? types::PrefixBytes(charset, text, 1) : 1;
}

}  // namespace sixfold::exec
