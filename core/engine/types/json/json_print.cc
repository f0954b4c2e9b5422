#include "core/engine/types/json/json_print.h"

#include <absl/strings/escaping.h>
#include <fmt/format.h>

#include <algorithm>

#include "core/engine/types/format.h"
#include "core/engine/types/numeric/decimal.h"
#include "core/engine/types/temporal/temporal.h"

namespace sixfold::types {
namespace {

void AppendJsonEscape(char c, std::string* out) {
  constexpr std::string_view kNamed = "\"\\\b\f\n\r\t", kNames = "\"\\bfnrt";
  const size_t named = kNamed.find(c);
  out->push_back('\\');
  if (named != std::string_view::npos) return out->push_back(kNames[named]);
  out->append(fmt::format("u{:04x}", static_cast<int>(c)));
}

void AppendJsonDouble(double value, std::string* out) {
  const size_t start = out->size();
  AppendDouble(value, kNotFixedScale, out);
  if (out->find_first_of(".e", start) == std::string::npos) out->append(".0");
}

std::string OpaqueText(JsonView json) {
  constexpr size_t kLineChars = 76;  // The same line length as in TO_BASE64().
  const std::string digits = absl::Base64Escape({json.text().data(), json.text().size()});
  std::string text = fmt::format("base64:type{}:", static_cast<int>(json.field()));
  for (size_t at = 0; at < digits.size(); at += kLineChars) {
    if (at > 0) text.push_back('\n');
    text.append(digits, at, kLineChars);
  }
  return text;
}

std::string TemporalText(JsonView json) {
  constexpr int kMicrosecondDigits = 6;
  std::string text;
  if (json.type() == Json::Type::kDate) {
    AppendDate(json.integer(), &text);
  } else if (json.type() == Json::Type::kTime) {
    AppendTime(json.integer(), kMicrosecondDigits, &text);
  } else {
    AppendDatetime(json.integer(), kMicrosecondDigits, &text);
  }
  return text;
}

void AppendJsonScalar(JsonView json, std::string* out) {
  switch (json.type()) {
    case Json::Type::kNull:
      out->append("null");
      return;
    case Json::Type::kBool:
      out->append(json.integer() != 0 ? "true" : "false");
      return;
    case Json::Type::kInt:
      out->append(fmt::format_int(json.integer()).c_str());
      return;
    case Json::Type::kUint:
      out->append(fmt::format_int(static_cast<uint64_t>(json.integer())).c_str());
      return;
    case Json::Type::kDouble:
      return AppendJsonDouble(json.AsDouble(), out);
    case Json::Type::kDecimal:
      return json.AsDecimal().AppendTo(out);
    case Json::Type::kString:
      return AppendJsonString(json.text(), out);
    default:
      return AppendJsonString(UnquotedJson(json), out);
  }
}

/// Appends `json` at nesting depth `level`. If `pretty` is true, puts each element and member on
/// its own line.
void AppendJsonAt(JsonView json, bool pretty, size_t level, std::string* out) {
  if (json.IsScalar()) return AppendJsonScalar(json, out);
  const auto new_line = [out](size_t indent) { out->append("\n").append(2 * indent, ' '); };
  out->push_back(json.IsArray() ? '[' : '{');
  for (size_t i = 0; i < json.size(); ++i) {
    if (i > 0) out->append(pretty ? "," : ", ");
    if (pretty) new_line(level + 1);
    if (json.IsObject()) {
      AppendJsonString(json.key(i), out);
      out->append(": ");
    }
    AppendJsonAt(json.at(i), pretty, level + 1, out);
  }
  if (pretty && json.size() > 0) new_line(level);
  out->push_back(json.IsArray() ? ']' : '}');
}

}  // namespace

void AppendJsonString(std::string_view text, std::string* out) {
  const auto needs_escape = [](char c) {
    return c == '"' || c == '\\' || static_cast<unsigned char>(c) < 0x20;
  };
  out->push_back('"');
  for (;;) {
    const auto plain =
        static_cast<size_t>(std::find_if(text.begin(), text.end(), needs_escape) - text.begin());
    out->append(text.substr(0, plain));
    if (plain == text.size()) break;
    AppendJsonEscape(text[plain], out);
    text.remove_prefix(plain + 1);
  }
  out->push_back('"');
}

void AppendJson(JsonView json, std::string* out) { AppendJsonAt(json, /*pretty=*/false, 0, out); }

std::string PrintJson(JsonView json) {
  std::string text;
  AppendJson(json, &text);
  return text;
}

std::string PrintJson(const Json& json) { return PrintJson(JsonView(EncodeJson(json))); }

std::string PrintJsonPretty(JsonView json) {
  std::string text;
  AppendJsonAt(json, /*pretty=*/true, 0, &text);
  return text;
}

std::string UnquotedJson(JsonView json) {
  if (json.type() == Json::Type::kString) return std::string(json.text());
  if (json.type() == Json::Type::kOpaque) return OpaqueText(json);
  return json.IsTemporal() ? TemporalText(json) : PrintJson(json);
}

std::string_view JsonTypeName(JsonView json) {
  // The names are in the order of Json::Type.
  constexpr std::string_view kNames[] = {
      "NULL",      "INTEGER", "UNSIGNED INTEGER", "DOUBLE", "DECIMAL", "STRING",
      "OBJECT",    "ARRAY",   "BOOLEAN",          "DATE",   "TIME",    "DATETIME",
      "TIMESTAMP", "BLOB"};
  static_assert(std::size(kNames) == static_cast<size_t>(Json::Type::kOpaque) + 1);
  if (json.type() == Json::Type::kOpaque && json.field() == JsonField::kBit) return "BIT";
  return kNames[static_cast<size_t>(json.type())];
}

}  // namespace sixfold::types
