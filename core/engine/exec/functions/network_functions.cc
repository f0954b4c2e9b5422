// Implements the IPv6 address functions and several small functions: WEIGHT_STRING, RANDOM_BYTES,
// FORMAT_BYTES, FORMAT_PICO_TIME, ICU_VERSION and CURRENT_ROLE.
#include <arpa/inet.h>
#include <unicode/uvernum.h>

#include "core/base/bytes.h"
#include "core/base/random.h"
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/numeric/number.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

using types::Value;

void BindAddress(FunctionCall& call, BindContext&) { BindBinary(call, 16); }
void BindAddressText(FunctionCall& call, BindContext& context) { BindPlainText(call, context, 39); }
void BindFlag(FunctionCall& call, BindContext&) { BindBool(call); }

// Parses an IPv4 or IPv6 address into 4 or 16 bytes. Returns an empty string if `text` is not a
// valid address.
std::string AddressBytes(std::string_view text) {
  const std::string terminated(text);
  char bytes[16];
  if (inet_pton(AF_INET, terminated.c_str(), bytes) == 1) return {bytes, 4};
  if (inet_pton(AF_INET6, terminated.c_str(), bytes) == 1) return {bytes, 16};
  return {};
}

Value EvalInet6Aton(const FunctionCall& call, EvalContext& context) {
  std::string_view text;
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  const std::string bytes = AddressBytes(text);
  if (!bytes.empty()) return TextResult(context, bytes);
  WarnWrongArgument(call, context);
  return Value::Null();
}

Value EvalInet6Ntoa(const FunctionCall& call, EvalContext& context) {
  std::string_view bytes;
  if (!BytesArg(call, 0, context, &bytes)) return Value::Null();
  if (bytes.size() != 4 && bytes.size() != 16) {
    WarnWrongArgument(call, context);
    return Value::Null();
  }
  char text[INET6_ADDRSTRLEN];
  inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text, sizeof(text));
  return TextResult(context, text);
}

Value EvalIsIpv6(const FunctionCall& call, EvalContext& context) {
  std::string_view text;
  if (IsNumber(call, 0)) return Value::Bool(false);
  if (!Utf8Arg(call, 0, context, &text)) return Value::Null();
  return Value::Bool(AddressBytes(text).size() == 16);
}

// Returns true if the IPv6 address `bytes` embeds an IPv4 address: its first 80 bits are zero and
// the next 16 bits equal `marker`.
bool EmbedsIpv4(std::string_view bytes, std::string_view marker) {
  return bytes.size() == 16 &&
         bytes.substr(0, 10) == std::string_view("\0\0\0\0\0\0\0\0\0\0", 10) &&
         bytes.substr(10, 2) == marker;
}

Value EvalIsIpv4Mapped(const FunctionCall& call, EvalContext& context) {
  std::string_view bytes;
  if (!BytesArg(call, 0, context, &bytes)) return Value::Null();
  return Value::Bool(EmbedsIpv4(bytes, "\xFF\xFF"));
}

Value EvalIsIpv4Compat(const FunctionCall& call, EvalContext& context) {
  std::string_view bytes;
  if (!BytesArg(call, 0, context, &bytes)) return Value::Null();
  if (!EmbedsIpv4(bytes, std::string_view("\0\0", 2))) return Value::Bool(false);
  // The addresses :: and ::1 are not IPv4-compatible addresses.
  return Value::Bool(bytes.substr(12, 3) != std::string_view("\0\0\0", 3) ||
                     static_cast<unsigned char>(bytes[15]) > 1);
}

// Returns the collation that WEIGHT_STRING uses. The call's arguments are the value, its length or
// -1, as_binary, and the result size in bytes or -1.

const types::Collation& WeightCollation(const FunctionCall& call) {
  const types::Collation* collation = call.arg(0).type().collation;
  return collation != nullptr ? *collation : types::kBinaryCollation;
}

void BindWeightString(FunctionCall& call, BindContext&) {
  constexpr uint64_t kMinLength = 8;
  EvalContext none;
  const int64_t length = call.arg(1).Eval(none).int_value();
  const int64_t bytes = call.arg(3).Eval(none).int_value();
  const bool as_binary = call.arg(2).Eval(none).int_value() != 0;
  if (bytes >= 0) return BindBinary(call, static_cast<uint64_t>(bytes));
  if (as_binary && length >= 0) return BindBinary(call, static_cast<uint64_t>(length));
  // Use MySQL's estimate: it counts each byte as a character, and AS CHAR(n) never reduces it.
  const uint64_t chars = std::max<uint64_t>(ArgBytes(call, 0), std::max<int64_t>(length, 0));
  BindBinary(call, std::max(chars * WeightCollation(call).WeightBytes(), kMinLength));
}

// Returns the weight string of a date or time: its packed integer form, encoded so that the bytes
// sort in chronological order.
Value TemporalWeight(const Value& value, EvalContext& context) {
  int64_t packed = value.int_value();
  if (value.kind() == types::ValueKind::kDate) packed = types::DatetimeFromDate(packed);
  if (value.kind() == types::ValueKind::kTime) {
    const types::DateTime t = types::UnpackTime(packed);
    packed =
        ((int64_t{t.hour} << 12 | t.minute << 6 | t.second) << types::kDatetimeMicrosecondBits |
         t.microsecond) *
        (t.negative ? -1 : 1);
  }
  std::string bytes;
  PutBigEndian64(&bytes, static_cast<uint64_t>(packed) ^ uint64_t{1} << 63);
  return TextResult(context, bytes);
}

Value EvalWeightString(const FunctionCall& call, EvalContext& context) {
  const Value value = call.EvalArg(0, context);
  int64_t length = -1, as_binary = 0, bytes = -1;
  IntArg(call, 1, context, &length);
  IntArg(call, 2, context, &as_binary);
  IntArg(call, 3, context, &bytes);
  if (!value.is_null() && call.arg(0).type().IsTemporal()) return TemporalWeight(value, context);
  if (value.is_null() || !value.is_string()) return Value::Null();
  std::string text(value.bytes());
  if (as_binary != 0) {
    if (length >= 0) text.resize(static_cast<size_t>(length), '\0');
    return TextResult(context, text);
  }
  const types::Collation& collation = WeightCollation(call);
  size_t missing = 0;
  if (length >= 0) {
    text.resize(types::PrefixBytes(*collation.charset, text, static_cast<size_t>(length)));
    missing = static_cast<size_t>(length) - types::CharLength(*collation.charset, text);
  }
  std::string weights, space;
  collation.AppendWeights(text, &weights);
  collation.AppendWeights(EncodeAscii(*collation.charset, " ", context), &space);
  if (!collation.pad_space) missing = 0;
  const size_t limit = context.environment->UnsignedVariable("max_allowed_packet");
  for (; missing > 0 && weights.size() < limit; --missing) weights += space;
  if (bytes >= 0) {
    if (ExceedsMaxPacket(call, context, static_cast<uint64_t>(bytes))) return Value::Null();
    while (weights.size() < static_cast<size_t>(bytes)) weights += space;
    weights.resize(static_cast<size_t>(bytes));
  }
  return TextResult(context, weights);
}

void BindRandomBytes(FunctionCall& call, BindContext&) { BindBinary(call, 1024); }

Value EvalRandomBytes(const FunctionCall& call, EvalContext& context) {
  constexpr int64_t kMaxBytes = 1024;
  int64_t count;
  if (!IntArg(call, 0, context, &count)) return Value::Null();
  if (count < 1 || count > kMaxBytes)
    throw MakeError(ErrorCode::kDataOutOfRange, "length", "random_bytes");
  return TextResult(context, context.session().random().Bytes(static_cast<size_t>(count)));
}

// Binds FORMAT_BYTES and FORMAT_PICO_TIME, which return strings such as "1.21 MiB".
void BindQuantity(FunctionCall& call, BindContext&) { BindSystemText(call, 11); }

/// Formats `value` with two decimals and a unit. Large values use scientific notation.
std::string QuantityText(double value, const char* unit) {
  constexpr double kScientificThreshold = 100'000;
  return std::abs(value) >= kScientificThreshold ? fmt::format("{:.2e} {}", value, unit)
                                                 : fmt::format("{:.2f} {}", value, unit);
}

Value EvalFormatBytes(const FunctionCall& call, EvalContext& context) {
  constexpr const char* kUnits[] = {"bytes", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
  double count;
  if (!DoubleArg(call, 0, context, &count)) return Value::Null();
  size_t unit = 0;
  for (; std::abs(count) >= 1024 && unit + 1 < std::size(kUnits); ++unit) count /= 1024;
  if (unit == 0)
    return TextResult(context, fmt::format("{:4d} {}", static_cast<int>(count), kUnits[unit]));
  return TextResult(context, QuantityText(count, kUnits[unit]));
}

Value EvalFormatPicoTime(const FunctionCall& call, EvalContext& context) {
  struct Unit {
    double picoseconds;
    const char* name;
  };
  constexpr Unit kUnits[] = {{86400e12, "d"}, {3600e12, "h"}, {60e12, "min"}, {1e12, "s"},
                             {1e9, "ms"},     {1e6, "us"},    {1e3, "ns"}};
  double time;
  if (!DoubleArg(call, 0, context, &time)) return Value::Null();
  for (const Unit& unit : kUnits) {
    if (std::abs(time) >= unit.picoseconds)
      return TextResult(context, QuantityText(time / unit.picoseconds, unit.name));
  }
  return TextResult(context, fmt::format("{:3d} ps", static_cast<int>(time)));
}

void BindRoles(FunctionCall& call, BindContext& context) {
  BindSystemText(call, kUnboundedTextLength);
  SetNotNullUnlessStrict(call, context);
}
void BindIcuVersion(FunctionCall& call, BindContext& context) { BindPlainText(call, context, 64); }
Value EvalIcuVersion(const FunctionCall&, EvalContext& context) {
  return TextResult(context, U_ICU_VERSION);
}
Value EvalCurrentRole(const FunctionCall&, EvalContext& context) {
  std::string text;
  for (const auto& [user, host] : context.session().active_roles())
    text += fmt::format("{}`{}`@`{}`", text.empty() ? "" : ",", user, host);
  return TextResult(context, text.empty() ? "NONE" : text);
}

constexpr FunctionDef kNetworkTable[] = {
    {"current_role", 0, 0, BindRoles, EvalCurrentRole},
    {"format_bytes", 1, 1, NullIfArgNull<BindQuantity>, EvalFormatBytes},
    {"format_pico_time", 1, 1, BindQuantity, EvalFormatPicoTime},
    {"icu_version", 0, 0, BindIcuVersion, EvalIcuVersion},
    {"inet6_aton", 1, 1, BindAddress, EvalInet6Aton},
    {"inet6_ntoa", 1, 1, BindAddressText, EvalInet6Ntoa},
    {"is_ipv4_compat", 1, 1, BindFlag, EvalIsIpv4Compat},
    {"is_ipv4_mapped", 1, 1, BindFlag, EvalIsIpv4Mapped},
    {"is_ipv6", 1, 1, BindFlag, EvalIsIpv6},
    {"random_bytes", 1, 1, BindRandomBytes, EvalRandomBytes, false},
    {"weight_string", 4, 4, BindWeightString, EvalWeightString},
};

}  // namespace

FunctionTable NetworkFunctions() { return kNetworkTable; }

}  // namespace sixfold::exec
