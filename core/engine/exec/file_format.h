// Formatting rules shared by LOAD DATA and SELECT ... INTO OUTFILE, so that the first can read what
// the second wrote. See "Field and Line Handling" under "LOAD DATA Statement" in the MySQL manual.
#pragma once

#include <string_view>

#include "core/engine/sql/ast/select.h"
#include "core/engine/types/metadata.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {

/// Returns true for the fixed-row format, in which fields have no delimiters and each field is as
/// wide as its column.
inline bool HasFixedRows(const sql::FileFormat& format) {
  return format.fields_terminated.empty() && format.fields_enclosed.empty();
}

/// Returns the width, in bytes, of a field of this type in the fixed-row format.
inline size_t FixedWidthOf(const types::DataType& type) {
  return type.IsString() ? types::CharacterOctetLength(type) : types::DisplayLength(type);
}

/// Returns how many bytes at the start of `text`, which must not be empty, have to be handled as a
/// unit. This is the length of the first character in character sets such as sjis, gbk and big5,
/// where a trailing byte can look like a backslash or a delimiter. It is 1 in all others.
inline size_t AtomicCharacterBytes(const types::Charset& charset, std::string_view text) {
  return charset.kind == types::CharsetKind::kMultiByte ? types::PrefixBytes(charset, text, 1) : 1;
}

}  // namespace sixfold::exec
