#include "core/base/json_text.h"

#include <istream>
#include <nlohmann/json.hpp>
#include <utility>

namespace sixfold {

template <typename Json>
Json ParseJsonText(std::string_view text) {
  return Json::parse(text);
}

template <typename Json>
Json ParseJsonText(std::istream& stream) {
  std::string text;
  std::getline(stream, text, '\0');  // Valid JSON text contains no null character.
  return ParseJsonText<Json>(text);
}

template <typename Json>
Json TryParseJsonText(std::string_view text) {
  return Json::parse(text, nullptr, /*allow_exceptions=*/false);
}

template <typename Json>
Json TryParseJsonText(std::string_view text, typename Json::parser_callback_t keep) {
  return Json::parse(text, std::move(keep), /*allow_exceptions=*/false);
}

template <typename Json>
std::string FormatJson(const Json& value, int indent) {
  return value.dump(indent);
}

template <typename Json>
std::string FormatJsonLossy(const Json& value, int indent) {
  return value.dump(indent, ' ', /*ensure_ascii=*/false, Json::error_handler_t::replace);
}

template nlohmann::json ParseJsonText(std::string_view);
template nlohmann::json ParseJsonText(std::istream&);
template nlohmann::json TryParseJsonText(std::string_view);
template std::string FormatJson(const nlohmann::json&, int);
template std::string FormatJsonLossy(const nlohmann::json&, int);

template nlohmann::ordered_json ParseJsonText(std::string_view);
template nlohmann::ordered_json ParseJsonText(std::istream&);
template nlohmann::ordered_json TryParseJsonText(std::string_view);
template nlohmann::ordered_json TryParseJsonText<nlohmann::ordered_json>(
    std::string_view, nlohmann::ordered_json::parser_callback_t);
template std::string FormatJson(const nlohmann::ordered_json&, int);
template std::string FormatJsonLossy(const nlohmann::ordered_json&, int);

}  // namespace sixfold
