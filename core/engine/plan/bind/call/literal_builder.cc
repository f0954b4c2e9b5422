#include "core/engine/plan/bind/call/literal_builder.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "core/engine/plan/expression/function.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/types/convert.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/temporal.h"
#include "core/engine/types/temporal/time_zone.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::plan {

namespace {

using types::DataType;
using types::Decimal;
using types::TypeId;
using types::Value;

/// Returns the type of an integer literal. The length of a signed type includes room for a sign.
DataType LiteralInteger(size_t digits, bool is_unsigned) {
  DataType type;
  type.id = TypeId::kBigInt;
  type.is_unsigned = is_unsigned;
  type.nullable = false;
  type.length = static_cast<uint32_t>(digits) + (is_unsigned ? 0 : 1);
  return type;
}

DataType LiteralDecimal(const Decimal& value) {
  DataType type;
  type.id = TypeId::kDecimal;
  type.scale = static_cast<uint8_t>(std::min(value.scale(), Decimal::kMaxScale));
  type.precision = static_cast<uint8_t>(std::min(65, std::max(value.Precision(), 1)));
  type.length = type.precision + (type.scale > 0 ? 1u : 0u) + (value.is_negative() ? 1u : 0u);
  type.nullable = false;
  return type;
}

DataType LiteralText(const types::Collation* collation, std::string_view text) {
  DataType type;
  type.id = TypeId::kVarchar;
  type.collation = collation;
  type.length = static_cast<uint32_t>(types::CharLength(*collation->charset, text));
  type.nullable = false;
  return type;
}

int FractionDigits(const types::ParsedTemporal& parsed) { return parsed.fraction_digits; }

/// Converts a literal back to the bytes that the client sent. A character set introducer applies to
/// those bytes, not to their conversion to utf8mb4.
std::string_view TextAsSent(std::string_view text, const types::Collation* client, Arena* arena) {
  if (client == nullptr || client->charset->IsUtf8() || types::IsAscii(text)) return text;
  std::string sent;
  types::ConvertCharset(text, types::kUtf8mb4Charset, *client->charset, &sent);
  return arena->Copy(sent);
}

/// Returns the string that follows an introducer, with an incomplete first character padded with
/// leading zeros. Throws ER_INVALID_CHARACTER_STRING (1300) if it is not well formed.
std::string_view IntroducedText(std::string_view text, const types::Charset& charset,
                                Arena* arena) {
  constexpr size_t kShownBytes = 3;
  if (const size_t odd = text.size() % charset.mbminlen; odd != 0) {
    std::string padded(charset.mbminlen - odd, '\0');
    text = arena->Copy(padded.append(text));
  }
  const size_t well_formed = types::WellFormedBytes(charset, text);
  if (well_formed == text.size()) return text;
  std::string hex;
  for (const char byte : text.substr(well_formed, kShownBytes))
    hex += fmt::format("{:02X}", static_cast<unsigned char>(byte));
  throw MakeError(ErrorCode::kInvalidCharacterString, charset.name, hex);
}

}  // namespace

LiteralBuilder::LiteralBuilder(BindState& state) : state_(state) {}

Expression* LiteralBuilder::IntLiteral(int64_t value) {
  const size_t digits = std::to_string(value).size() - (value < 0 ? 1 : 0);
  auto* literal =
      state_.arena()->New<LiteralExpr>(Value::Int(value), LiteralInteger(digits, false));
  literal->set_coercibility(5);
  return literal;
}

Expression* LiteralBuilder::BoolLiteral(bool value) {
  Expression* literal = IntLiteral(value);
  DataType type = literal->type();
  type.length = 1;
  type.is_boolean = true;
  literal->set_type(std::move(type));
  return literal;
}

Expression* LiteralBuilder::UnsignedLiteral(uint64_t value) {
  auto* literal = state_.arena()->New<LiteralExpr>(Value::Uint(value), LiteralInteger(20, true));
  literal->set_coercibility(5);
  return literal;
}

Expression* LiteralBuilder::Utf8StringLiteral(std::string_view text) {
  const DataType type{.id = TypeId::kVarchar,
                      .nullable = false,
                      .length = UINT16_MAX,
                      .collation = &types::kUtf8mb4Collation};
  return state_.arena()->New<LiteralExpr>(Value::String(state_.arena()->Copy(text)), type);
}

Expression* LiteralBuilder::NullLiteral() {
  auto* literal = state_.arena()->New<LiteralExpr>(Value::Null(), DataType());
  literal->set_coercibility(6);
  return literal;
}

Expression* LiteralBuilder::StringLiteral(std::string_view text) {
  const types::Collation* collation = state_.nesting.definition_depth > 0
                                          ? &types::kUtf8mb4Collation
                                          : state_.session.connection_collation();
  return state_.arena()->New<LiteralExpr>(Value::String(state_.arena()->Copy(text)),
                                          LiteralText(collation, text));
}

Expression* LiteralBuilder::NumberLiteral(const sql::Literal& literal, bool negative) {
  Expression* made = nullptr;
  switch (literal.type) {
    case sql::LiteralType::kInteger: {
      const size_t digits = std::to_string(literal.integer).size();
      if (negative) {
        if (literal.integer > uint64_t{1} << 63) {
          auto* decimal =
              state_.arena()->New<Decimal>(Decimal::FromUint(literal.integer).Negated());
          made = state_.arena()->New<LiteralExpr>(Value::DecimalRef(decimal),
                                                  LiteralDecimal(*decimal));
        } else {
          made = state_.arena()->New<LiteralExpr>(
              Value::Int(static_cast<int64_t>(0 - literal.integer)), LiteralInteger(digits, false));
        }
      } else {
        const bool is_unsigned = literal.integer > INT64_MAX;
        made = state_.arena()->New<LiteralExpr>(
            is_unsigned ? Value::Uint(literal.integer)
                        : Value::Int(static_cast<int64_t>(literal.integer)),
            LiteralInteger(digits, is_unsigned));
      }
      break;
    }
    case sql::LiteralType::kDecimal: {
      const Decimal value = Decimal::FromLiteral(literal.text);
      auto* stored = state_.arena()->New<Decimal>(negative ? value.Negated() : value);
      made = state_.arena()->New<LiteralExpr>(Value::DecimalRef(stored), LiteralDecimal(*stored));
      break;
    }
    case sql::LiteralType::kFloat: {
      DataType type;
      type.id = TypeId::kDouble;
      type.scale = 31;
      constexpr uint32_t kLongestReal = 23;  // The length of an operator's result.
      type.length = negative ? kLongestReal : static_cast<uint32_t>(literal.text.size());
      type.nullable = false;
      const double value = std::strtod(std::string(literal.text).c_str(), nullptr);
      if (!std::isfinite(value))
        throw MakeError(ErrorCode::kIllegalValueForType, "double", std::string(literal.text));
      made = state_.arena()->New<LiteralExpr>(Value::Double(negative ? -value : value), type);
      break;
    }
    default:
      return nullptr;
  }
  made->set_coercibility(5);
  return made;
}

Expression* LiteralBuilder::BindNegatedLiteral(const sql::Literal& literal) {
  return NumberLiteral(literal, true);
}

Expression* LiteralBuilder::BindLiteral(const sql::Literal& literal) {
  switch (literal.type) {
    case sql::LiteralType::kNull:
      return NullLiteral();
    case sql::LiteralType::kTrue:
      return BoolLiteral(true);
    case sql::LiteralType::kFalse:
      return BoolLiteral(false);
    case sql::LiteralType::kInteger:
    case sql::LiteralType::kDecimal:
    case sql::LiteralType::kFloat:
      return NumberLiteral(literal, false);
    case sql::LiteralType::kString:
    case sql::LiteralType::kHex:
    case sql::LiteralType::kBit:
      return TextLiteral(literal);
    case sql::LiteralType::kDate:
    case sql::LiteralType::kTime:
    case sql::LiteralType::kTimestamp:
      return TemporalLiteral(literal);
  }
  return NullLiteral();
}

Expression* LiteralBuilder::TextLiteral(const sql::Literal& literal) {
  // A table definition means the same in every session.
  const types::Collation* collation = state_.nesting.definition_depth > 0
                                          ? &types::kUtf8mb4Collation
                                          : state_.session.connection_collation();
  if (!literal.introducer.empty()) {
    const types::Charset* charset = types::FindCharset(literal.introducer);
    if (charset == nullptr)
      throw MakeError(ErrorCode::kUnknownCharacterSet, std::string(literal.introducer));
    collation = &types::DefaultCollation(*charset);
  } else if (literal.type != sql::LiteralType::kString) {
    collation = &types::kBinaryCollation;
  }
  std::string_view text = state_.arena()->Copy(literal.text);
  if (!literal.introducer.empty() && literal.type == sql::LiteralType::kString) {
    // Expressions in the catalog are in UTF-8, regardless of the client's character set.
    const bool stored = state_.InView() || state_.nesting.definition_depth > 0;
    text = TextAsSent(text, stored ? nullptr : state_.session.client_collation(), state_.arena());
  }
  if (!literal.introducer.empty()) text = IntroducedText(text, *collation->charset, state_.arena());
  if (literal.type == sql::LiteralType::kString && literal.introducer.empty() &&
      collation->charset != &types::kUtf8mb4Charset && !collation->IsBinary()) {
    std::string converted;
    types::ConvertCharset(text, types::kUtf8mb4Charset, *collation->charset, &converted);
    text = state_.arena()->Copy(converted);
  }
  DataType type = LiteralText(collation, text);
  if (collation->IsBinary() && literal.type != sql::LiteralType::kString) {
    type.id = TypeId::kVarbinary;
    type.is_unsigned = literal.introducer.empty();  // It is a number in a numeric context.
    auto* made = state_.arena()->New<LiteralExpr>(Value::String(text), type);
    made->set_hex(literal.introducer.empty());
    return made;
  }
  return state_.arena()->New<LiteralExpr>(Value::String(text), type);
}

Expression* LiteralBuilder::TemporalLiteral(const sql::Literal& literal) {
  types::ParsedTemporal parsed;
  DataType type;
  type.nullable = false;
  Value value;
  const types::DateRules rules = types::DateRulesOf(state_.session.sql_mode());
  if (literal.type == sql::LiteralType::kTime) {
    const bool ok = types::ParseTime(literal.text, &parsed) && !parsed.warnings.any() &&
                    parsed.value.kind == types::TemporalKind::kTime;
    if (!ok && literal.is_odbc) return StringLiteral(literal.text);
    if (!ok) throw MakeError(ErrorCode::kWrongValue, "TIME", std::string(literal.text));
    type.id = TypeId::kTime;
    type.scale = static_cast<uint8_t>(FractionDigits(parsed));
    value = Value::Time(
        types::RoundTimeMicros(types::TimeMicros(parsed.value), parsed.nanoseconds, 6, false));
  } else {
    const bool date = literal.type == sql::LiteralType::kDate;
    const bool ok = types::ParseDatetime(literal.text, rules, &parsed) && !parsed.warnings.any() &&
                    (parsed.value.kind == types::TemporalKind::kDate) == date;
    if (!ok && literal.is_odbc) return StringLiteral(literal.text);
    if (!ok)
      throw MakeError(ErrorCode::kWrongValue, date ? "DATE" : "DATETIME",
                      std::string(literal.text));
    types::WarnDeprecatedDelimiter(parsed, literal.text, &state_.session.diagnostics());
    type.id = date ? TypeId::kDate : TypeId::kDatetime;
    type.scale = date ? uint8_t{0} : static_cast<uint8_t>(FractionDigits(parsed));
    if (parsed.has_offset) {  // Convert to the session's time zone.
      const types::TimeZone* zone = types::TimeZone::Find(state_.session.time_zone());
      const types::ConversionContext conversion{.time_zone = zone, .arena = state_.arena()};
      const DataType text{.id = TypeId::kVarchar, .collation = &types::kUtf8mb4Collation};
      types::ToDatetime(Value::String(literal.text), text, rules, conversion, &parsed.value);
    } else if (parsed.nanoseconds > 0) {
      types::RoundDatetime(&parsed.value, parsed.nanoseconds, 6, false);
    }
    value = date ? Value::Date(types::PackDate(parsed.value))
                 : Value::Datetime(types::PackDatetime(parsed.value));
  }
  auto* made = state_.arena()->New<LiteralExpr>(value, type);
  made->set_coercibility(5);
  return made;
}

}  // namespace sixfold::plan
