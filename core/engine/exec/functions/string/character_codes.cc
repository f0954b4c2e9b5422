// Implements ASCII, ORD and CHAR, which convert between characters and their numeric codes.
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/string/well_formed_text.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using std::string_view;
using types::Charset;
using types::Value;

void BindByteNumber(FunctionCall& call, BindContext&) { BindInt(call, 3); }
void BindCharNumber(FunctionCall& call, BindContext&) { BindBigInt(call); }

Value EvalAscii(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!BytesArg(call, 0, context, &text)) return Value::Null();
  return Value::Int(text.empty() ? 0 : static_cast<unsigned char>(text[0]));
}

/// Returns the bytes of the first character as one big-endian number.
Value EvalOrd(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!BytesArg(call, 0, context, &text)) return Value::Null();
  if (text.empty()) return Value::Int(0);
  const char* at = text.data();
  types::DecodeChar(CharsetOfArg(call, 0), &at, text.data() + text.size());
  int64_t number = 0;
  for (const char* p = text.data(); p < at; ++p)
    number = number << 8 | static_cast<unsigned char>(*p);
  return Value::Int(number);
}

void BindChar(FunctionCall& call, BindContext&) {
  types::DataType type = call.type();
  if (type.collation == nullptr) type.collation = &types::kBinaryCollation;
  type.id = type.collation->IsBinary() ? types::TypeId::kVarbinary : types::TypeId::kVarchar;
  type.length = static_cast<uint32_t>(call.args().size() * 4);
  call.set_type(type);
}

/// Appends the significant bytes of `number`, padded on the left with zeros to a multiple of the
/// character set's minimum character length.
void AppendCode(uint32_t number, const Charset& charset, std::string* bytes) {
  std::string code;
  for (int shift = 24; shift > 0; shift -= 8) {
    if (number >> shift != 0) code += static_cast<char>(number >> shift);
  }
  code += static_cast<char>(number);
  const size_t odd = code.size() % charset.mbminlen;
  if (odd != 0) bytes->append(charset.mbminlen - odd, '\0');
  bytes->append(code);
}

Value EvalChar(const FunctionCall& call, EvalContext& context) {
  const Charset& charset = *call.type().collation->charset;
  std::string bytes;
  for (size_t i = 0; i < call.args().size(); ++i) {
    int64_t code;
    if (IntArg(call, i, context, &code)) AppendCode(static_cast<uint32_t>(code), charset, &bytes);
  }
  string_view text = bytes;
  return TruncateToWellFormed(charset, context, &text) ? TextResult(context, text) : Value::Null();
}

constexpr FunctionDef kCharacterCodeTable[] = {
    {"ascii", 1, 1, BindByteNumber, EvalAscii},
    {"char", 1, -1, NullIfArgNull<BindChar>, EvalChar},
    {"ord", 1, 1, BindCharNumber, EvalOrd},
};

}  // namespace

FunctionTable CharacterCodeFunctions() { return kCharacterCodeTable; }

}  // namespace sixfold::exec
