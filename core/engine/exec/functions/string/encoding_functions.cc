// Implements base conversion, hexadecimal and Base64 encoding, hashes, compression and the IPv4
// address functions.
#include <openssl/evp.h>
#include <zlib.h>

#include <algorithm>
#include <cmath>

#include "core/base/bytes.h"
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/numeric/number.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using std::string_view;
using types::Value;

template <uint64_t length>
void BindFixedText(FunctionCall& call, BindContext& context) {
  BindPlainText(call, context, length);
}

std::string InBase(uint64_t value, unsigned base) {
  static constexpr char kDigits[] = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  std::string text;
  do {
    text += kDigits[value % base];
    value /= base;
  } while (value != 0);
  std::reverse(text.begin(), text.end());
  return text;
}

/// Binds HEX, which produces two digits for each byte of the argument.
void BindHex(FunctionCall& call, BindContext& context) {
  BindPlainText(call, context, IsNumber(call, 0) ? 2 * sizeof(uint64_t) : ArgBytes(call, 0) * 2);
}

Value EvalHex(const FunctionCall& call, EvalContext& context) {
  if (IsNumber(call, 0)) {
    int64_t number;
    if (!IntArg(call, 0, context, &number)) return Value::Null();
    return TextResult(context, InBase(static_cast<uint64_t>(number), 16));
  }
  string_view bytes;
  if (!BytesArg(call, 0, context, &bytes)) return Value::Null();
  return TextResult(context, ToUpperHex(bytes));
}

int HexDigit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  const char lower = static_cast<char>(c | 0x20);
  return lower >= 'a' && lower <= 'f' ? lower - 'a' + 10 : -1;
}

void BindUnhex(FunctionCall& call, BindContext&) { BindBinary(call, (ArgBytes(call, 0) + 1) / 2); }

Value EvalUnhex(const FunctionCall& call, EvalContext& context) {
  string_view hex;
  if (!Utf8Arg(call, 0, context, &hex)) return Value::Null();
  std::string bytes;
  size_t i = 0;
  const auto bad = [&] {
    WarnWrongArgument(call, context);
    return Value::Null();
  };
  if (hex.size() % 2 == 1) {
    const int digit = HexDigit(hex[i++]);
    if (digit < 0) return bad();
    bytes += static_cast<char>(digit);
  }
  for (; i < hex.size(); i += 2) {
    const int high = HexDigit(hex[i]), low = HexDigit(hex[i + 1]);
    if (high < 0 || low < 0) return bad();
    bytes += static_cast<char>(high << 4 | low);
  }
  return TextResult(context, bytes);
}

/// Parses an optional sign and the leading digits of `text` in the given base, as CONV does.
/// Returns the magnitude, or UINT64_MAX on overflow. Sets `*found` to true if there was a digit.
uint64_t ParseBase(string_view text, unsigned base, bool* negative, bool* found) {
  *found = false;
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  *negative = !text.empty() && text.front() == '-';
  if (!text.empty() && (text.front() == '-' || text.front() == '+')) text.remove_prefix(1);
  uint64_t value = 0;
  for (const char c : text) {
    unsigned digit = 99;
    if (c >= '0' && c <= '9')
      digit = static_cast<unsigned>(c - '0');
    else if ((c | 0x20) >= 'a' && (c | 0x20) <= 'z')
      digit = static_cast<unsigned>((c | 0x20) - 'a' + 10);
    if (digit >= base) break;
    *found = true;
    if (__builtin_mul_overflow(value, base, &value) || __builtin_add_overflow(value, digit, &value))
      return UINT64_MAX;
  }
  return value;
}

// Returns true for BIT and for hexadecimal literals, whose number does not depend on a base.
bool IsBitPattern(const types::DataType& type) {
  return type.id == types::TypeId::kBit ||
         (type.IsHexLiteral() && type.length > 0 && type.length <= sizeof(uint64_t));
}

// Reads argument 0 as the string of digits to convert. A bit pattern yields its decimal digits.
// Returns false if the argument is NULL.
bool DigitsArg(const FunctionCall& call, EvalContext& context, string_view* text) {
  if (!IsBitPattern(call.arg(0).type())) return Utf8Arg(call, 0, context, text);
  int64_t bits;
  if (!IntArg(call, 0, context, &bits)) return false;
  *text = context.arena->Copy(std::to_string(static_cast<uint64_t>(bits)));
  return true;
}

// Returns the number at the start of `text`. Adds a warning if there is none. If `base` is
// negative, the number is clamped to the signed range.
uint64_t ReadDigits(string_view text, int64_t base, EvalContext& context) {
  bool negative, found;
  uint64_t value = ParseBase(text, static_cast<unsigned>(std::abs(base)), &negative, &found);
  if (base < 0) value = std::min(value, uint64_t{INT64_MAX} + (negative ? 1 : 0));
  if (!found) context.diagnostics->Warn(ErrorCode::kTruncatedWrongValue, "DECIMAL", text);
  return negative ? 0 - value : value;
}

Value EvalConv(const FunctionCall& call, EvalContext& context) {
  string_view text;
  int64_t from, to;
  if (!DigitsArg(call, context, &text)) return Value::Null();
  if (!IntArg(call, 1, context, &from) || !IntArg(call, 2, context, &to)) return Value::Null();
  const auto is_base = [](int64_t n) { return (n >= 2 && n <= 36) || (n >= -36 && n <= -2); };
  if (!is_base(from) || !is_base(to) || text.empty()) return Value::Null();
  const int64_t to_base = std::abs(to);
  const uint64_t value = ReadDigits(text, IsBitPattern(call.arg(0).type()) ? 10 : from, context);
  if (to < 0 && static_cast<int64_t>(value) < 0) {
    return TextResult(context, "-" + InBase(0 - value, static_cast<unsigned>(to_base)));
  }
  return TextResult(context, InBase(value, static_cast<unsigned>(to_base)));
}

// Evaluates BIN or OCT. Both are equivalent to CONV(x, 10, base), so they parse the argument as
// text.
template <unsigned base>
Value EvalBase(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!DigitsArg(call, context, &text) || text.empty()) return Value::Null();
  return TextResult(context, InBase(ReadDigits(text, 10, context), base));
}

std::string Digest(const EVP_MD* algorithm, string_view bytes) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  EVP_Digest(bytes.data(), bytes.size(), digest, &size, algorithm, nullptr);
  return std::string(reinterpret_cast<char*>(digest), size);
}

Value EvalMd5(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!BytesArg(call, 0, context, &text)) return Value::Null();
  return TextResult(context, ToHex(Digest(EVP_md5(), text)));
}

Value EvalSha1(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!BytesArg(call, 0, context, &text)) return Value::Null();
  return TextResult(context, ToHex(Digest(EVP_sha1(), text)));
}

const EVP_MD* Sha2Of(int64_t bits) {
  switch (bits) {
    case 0:
    case 256:
      return EVP_sha256();
    case 224:
      return EVP_sha224();
    case 384:
      return EVP_sha384();
    case 512:
      return EVP_sha512();
    default:
      return nullptr;
  }
}

// Binds SHA2. A literal hash length determines the length of the result. An unsupported hash length
// is sized like SHA-256.
void BindSha2(FunctionCall& call, BindContext& context) {
  Arena arena;
  const Value bits = BindTimeValue(call.arg(1), &arena);
  const EVP_MD* algorithm = EVP_sha512();
  if (bits.kind() == types::ValueKind::kInt) algorithm = Sha2Of(bits.int_value());
  const int bytes = EVP_MD_get_size(algorithm != nullptr ? algorithm : EVP_sha256());
  BindPlainText(call, context, static_cast<uint64_t>(bytes) * 2);
}

Value EvalSha2(const FunctionCall& call, EvalContext& context) {
  string_view text;
  int64_t bits;
  if (!BytesArg(call, 0, context, &text) || !IntArg(call, 1, context, &bits)) return Value::Null();
  const EVP_MD* algorithm = Sha2Of(bits);
  if (algorithm != nullptr) return TextResult(context, ToHex(Digest(algorithm, text)));
  context.diagnostics->Warn(ErrorCode::kWrongParametersToNativeFct, "sha2");
  return Value::Null();
}

void BindCrc32(FunctionCall& call, BindContext&) { BindInt(call, 10, true); }

Value EvalCrc32(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!BytesArg(call, 0, context, &text)) return Value::Null();
  return Value::Uint(
      crc32(0, reinterpret_cast<const Bytef*>(text.data()), static_cast<uInt>(text.size())));
}

constexpr uint64_t kBase64Line = 76;

void BindToBase64(FunctionCall& call, BindContext& context) {
  const uint64_t chars = (ArgBytes(call, 0) + 2) / 3 * 4;
  BindPlainText(call, context, chars == 0 ? 0 : chars + (chars - 1) / kBase64Line);
}

/// Evaluates TO_BASE64. Like MySQL, it inserts a newline after every 76 characters.
Value EvalToBase64(const FunctionCall& call, EvalContext& context) {
  string_view bytes;
  if (!BytesArg(call, 0, context, &bytes)) return Value::Null();
  std::string encoded((bytes.size() + 2) / 3 * 4 + 1, '\0');
  const int size = EVP_EncodeBlock(reinterpret_cast<unsigned char*>(encoded.data()),
                                   reinterpret_cast<const unsigned char*>(bytes.data()),
                                   static_cast<int>(bytes.size()));
  encoded.resize(static_cast<size_t>(size));
  std::string lines;
  for (size_t i = 0; i < encoded.size(); i += kBase64Line) {
    if (i != 0) lines += '\n';
    lines += string_view(encoded).substr(i, kBase64Line);
  }
  return TextResult(context, lines);
}

void BindFromBase64(FunctionCall& call, BindContext&) {
  BindBinary(call, ArgBytes(call, 0) * 3 / 4);
}

Value EvalFromBase64(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  std::string packed;
  for (const char c : text) {
    if (c != ' ' && c != '\n' && c != '\r' && c != '\t') packed += c;
  }
  if (packed.size() % 4 != 0) return Value::Null();
  std::string bytes(packed.size() / 4 * 3 + 1, '\0');
  const int size = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                                   reinterpret_cast<const unsigned char*>(packed.data()),
                                   static_cast<int>(packed.size()));
  if (size < 0) return Value::Null();
  size_t padding = 0;
  while (padding < 2 && packed.size() > padding && packed[packed.size() - 1 - padding] == '=')
    ++padding;
  bytes.resize(static_cast<size_t>(size) - padding);
  return TextResult(context, bytes);
}

void BindCompress(FunctionCall& call, BindContext&) {
  constexpr uint64_t kLengthAndDot = 5;
  BindBinary(call, compressBound(ArgBytes(call, 0)) + kLengthAndDot);
}

/// Evaluates COMPRESS. The result is the uncompressed length as 4 little-endian bytes, followed by
/// the zlib data. A '.' is appended if it would end in a space.
Value EvalCompress(const FunctionCall& call, EvalContext& context) {
  string_view text;
  if (!BytesArg(call, 0, context, &text)) return Value::Null();
  if (text.empty()) return Value::String("");
  uLongf size = compressBound(text.size());
  std::string out(4 + size, '\0');
  if (compress(reinterpret_cast<Bytef*>(out.data() + 4), &size,
               reinterpret_cast<const Bytef*>(text.data()), text.size()) != Z_OK)
    return Value::Null();
  out.resize(4 + size);
  StoreFixed<uint32_t>(out.data(), static_cast<uint32_t>(text.size()) & 0x3fffffff);
  if (out.back() == ' ') out += '.';
  return TextResult(context, out);
}

Value EvalUncompress(const FunctionCall& call, EvalContext& context) {
  string_view packed;
  if (!BytesArg(call, 0, context, &packed)) return Value::Null();
  if (packed.empty()) return Value::String("");
  const auto corrupt = [&] {
    context.diagnostics->Warn(ErrorCode::kZlibZDataError);
    return Value::Null();
  };
  if (packed.size() <= 4) return corrupt();
  uLongf size = LoadFixed<uint32_t>(packed.data()) & 0x3fffffff;
  const uint64_t limit = context.environment->UnsignedVariable("max_allowed_packet");
  if (size > limit) {
    context.diagnostics->Warn(ErrorCode::kTooBigForUncompress, limit);
    return Value::Null();
  }
  std::string out(size, '\0');
  if (uncompress(reinterpret_cast<Bytef*>(out.data()), &size,
                 reinterpret_cast<const Bytef*>(packed.data() + 4), packed.size() - 4) != Z_OK)
    return corrupt();
  out.resize(size);
  return TextResult(context, out);
}

Value EvalUncompressedLength(const FunctionCall& call, EvalContext& context) {
  string_view packed;
  if (!BytesArg(call, 0, context, &packed)) return Value::Null();
  if (packed.empty()) return Value::Int(0);
  if (packed.size() <= 4) {
    context.diagnostics->Warn(ErrorCode::kZlibZDataError);
    return Value::Int(0);
  }
  return Value::Int(LoadFixed<uint32_t>(packed.data()) & 0x3fffffff);
}

bool ParseAddress(string_view text, uint32_t* address) {
  uint64_t value = 0, part = 0;
  int dots = 0;
  bool digit = false;
  for (const char c : text) {
    if (c >= '0' && c <= '9') {
      part = part * 10 + static_cast<uint64_t>(c - '0');
      digit = true;
      if (part > 255) return false;
    } else if (c == '.' && digit && dots < 3) {
      value = value << 8 | part;
      part = 0;
      digit = false;
      ++dots;
    } else {
      return false;
    }
  }
  if (!digit) return false;
  // 127.1 means 127.0.0.1.
  for (int missing = 3 - dots; missing > 0; --missing) value <<= 8;
  *address = static_cast<uint32_t>(value << 8 | part);
  return true;
}

Value EvalInetAton(const FunctionCall& call, EvalContext& context) {
  string_view text;
  uint32_t address;
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  if (!ParseAddress(text, &address)) {
    WarnWrongArgument(call, context);
    return Value::Null();
  }
  return Value::Uint(address);
}

Value EvalInetNtoa(const FunctionCall& call, EvalContext& context) {
  int64_t address;
  if (!IntArg(call, 0, context, &address)) return Value::Null();
  if (address < 0 || address > UINT32_MAX) {
    WarnWrongArgument(call, context, "integer");
    return Value::Null();
  }
  return TextResult(context, fmt::format("{}.{}.{}.{}", address >> 24, address >> 16 & 255,
                                         address >> 8 & 255, address & 255));
}

Value EvalIsIpv4(const FunctionCall& call, EvalContext& context) {
  string_view text;
  uint32_t address;
  if (IsNumber(call, 0)) return Value::Bool(false);
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  return Value::Bool(std::count(text.begin(), text.end(), '.') == 3 &&
                     ParseAddress(text, &address));
}

constexpr FunctionDef kEncodingTable[] = {
    {"bin", 1, 1, BindFixedText<65>, EvalBase<2>},
    {"compress", 1, 1, NullIfArgNull<BindCompress>, EvalCompress},
    {"conv", 3, 3, BindFixedText<65>, EvalConv},
    {"crc32", 1, 1, BindCrc32, EvalCrc32},
    {"from_base64", 1, 1, BindFromBase64, EvalFromBase64},
    {"hex", 1, 1, NullIfArgNull<BindHex>, EvalHex},
    {"inet_aton", 1, 1, [](FunctionCall& call, BindContext&) { BindNullableInt(call, 21, true); },
     EvalInetAton},
    {"inet_ntoa", 1, 1, BindFixedText<31>, EvalInetNtoa},
    {"is_ipv4", 1, 1, [](FunctionCall& call, BindContext&) { BindBool(call); }, EvalIsIpv4},
    {"md5", 1, 1, NullIfArgNull<BindFixedText<32>>, EvalMd5},
    {"oct", 1, 1, BindFixedText<65>, EvalBase<8>},
    {"sha", 1, 1, NullIfArgNull<BindFixedText<40>>, EvalSha1},
    {"sha1", 1, 1, NullIfArgNull<BindFixedText<40>>, EvalSha1},
    {"sha2", 2, 2, BindSha2, EvalSha2},
    {"to_base64", 1, 1, NullIfArgNull<BindToBase64>, EvalToBase64},
    {"uncompress", 1, 1,
     [](FunctionCall& call, BindContext&) { BindBinary(call, kUnboundedTextLength); },
     EvalUncompress},
    {"uncompressed_length", 1, 1, [](FunctionCall& call, BindContext&) { BindInt(call, 10); },
     EvalUncompressedLength},
    {"unhex", 1, 1, BindUnhex, EvalUnhex},
};

}  // namespace

FunctionTable EncodingFunctions() { return kEncodingTable; }

}  // namespace sixfold::exec
