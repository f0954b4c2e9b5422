// Converts between structs and JSON, for stored records, messages between processes and responses
// of the API. A struct declares its keys once, for both directions:
//
//   JSON_STRUCT(HostReport) {
//     JSON_REQUIRED(host, instances);
//     JSON_OPTIONAL(backup);
//     json.Required("leads", value.is_leader);
//   }
//
// Unknown keys are ignored, and an absent optional key leaves the member's default. A key that is
// added to an existing message must be optional. An empty std::optional is null if its key is
// required, and is omitted otherwise. A lenient key is an optional one that also counts as absent
// if its value has the wrong type.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <type_traits>

#include "core/base/json_text.h"
#include "core/base/status.h"

namespace sixfold {

/// Returns the member `key`, or nothing if there is none or it has another type.
template <typename T>
std::optional<T> FindJsonMember(const auto& object, const char* key) try {
  const auto found = object.find(key);
  if (found == object.end() || (std::is_same_v<T, uint64_t> && !found->is_number_unsigned()))
    return std::nullopt;
  return found->template get<T>();
} catch (const nlohmann::json::exception&) {
  return std::nullopt;
}

/// Returns the string under `key`, or an empty string if there is none.
std::string JsonMemberText(const auto& object, const char* key) {
  return FindJsonMember<std::string>(object, key).value_or("");
}

template <typename Json>
struct JsonMemberReader {
  static constexpr bool kReads = true;

  void Required(const char* key, auto& member) const { object.at(key).get_to(member); }
  template <typename T>
  void Required(const char* key, std::optional<T>& member) const {
    if (!object.at(key).is_null()) Required(key, member.emplace());
  }
  void Optional(const char* key, auto& member) const {
    if (!object.is_object() || object.contains(key)) Required(key, member);
  }
  template <typename T>
  void Optional(const char* key, std::optional<T>& member) const {
    if (object.contains(key)) Required(key, member.emplace());
  }
  template <typename T>
  void Lenient(const char* key, T& member) const {
    member = FindJsonMember<T>(object, key).value_or(member);
  }
  template <typename T>
  void Lenient(const char* key, std::optional<T>& member) const {
    member = FindJsonMember<T>(object, key);
  }
  void Computed(const char*, const auto&) const {}

  const Json& object;
};

template <typename Json>
struct JsonMemberWriter {
  static constexpr bool kReads = false;

  void Required(const char* key, const auto& member) const {
    object[key] = nullptr;
    Optional(key, member);
  }
  void Optional(const char* key, const auto& member) const { object[key] = member; }
  template <typename T>
  void Optional(const char* key, const std::optional<T>& member) const {
    if (member) object[key] = *member;
  }
  void Lenient(const char* key, const auto& member) const { Optional(key, member); }
  /// Adds a key that is only written, because its value follows from the members.
  void Computed(const char* key, const auto& value) const { Optional(key, value); }

  Json& object;
};

/// Defines both conversions of `Type`, in its namespace. In the body that follows, `value` is the
/// struct, and `json` is one of the two classes above, which is named `Mapper`.
#define JSON_STRUCT(Type)                                                            \
  template <typename Mapper>                                                         \
  void MapJsonMembers(std::type_identity<Type>, Mapper json, auto& value);           \
  template <typename Json>                                                           \
  void to_json(Json& json, const Type& value) {                                      \
    MapJsonMembers(std::type_identity<Type>(), JsonMemberWriter<Json>{json}, value); \
  }                                                                                  \
  template <typename Json>                                                           \
  void from_json(const Json& json, Type& value) {                                    \
    MapJsonMembers(std::type_identity<Type>(), JsonMemberReader<Json>{json}, value); \
  }                                                                                  \
  template <typename Mapper>                                                         \
  void MapJsonMembers(std::type_identity<Type>, Mapper json, auto& value)
#define JSON_BASE(Type) MapJsonMembers(std::type_identity<Type>(), json, value)
#define JSON_REQUIRED(...) NLOHMANN_JSON_PASTE(JSON_REQUIRED_MEMBER, __VA_ARGS__)
#define JSON_OPTIONAL(...) NLOHMANN_JSON_PASTE(JSON_OPTIONAL_MEMBER, __VA_ARGS__)
#define JSON_LENIENT(...) NLOHMANN_JSON_PASTE(JSON_LENIENT_MEMBER, __VA_ARGS__)
#define JSON_REQUIRED_MEMBER(name) json.Required(#name, value.name);
#define JSON_OPTIONAL_MEMBER(name) json.Optional(#name, value.name);
#define JSON_LENIENT_MEMBER(name) json.Lenient(#name, value.name);

/// Returns a JSON object with the named members of `source`, in that order.
#define JSON_MEMBERS(source, ...)                                \
  [](const auto& value) {                                        \
    nlohmann::ordered_json object;                               \
    const JsonMemberWriter<nlohmann::ordered_json> json{object}; \
    JSON_REQUIRED(__VA_ARGS__)                                   \
    return object;                                               \
  }(source)

/// Returns a JSON array with the result of `convert` for each item.
nlohmann::ordered_json JsonArray(const auto& items, const auto& convert) {
  auto array = nlohmann::ordered_json::array();
  for (const auto& item : items) array.push_back(convert(item));
  return array;
}

template <typename Struct>
std::string EncodeStruct(const Struct& value) {
  return FormatJsonLossy(nlohmann::json(value));
}

/// Returns DataLoss if `text` is malformed. The message names `what` and omits the text, which may
/// contain secrets.
template <typename Struct>
StatusOr<Struct> ParseStruct(std::string_view text, std::string_view what) try {
  return ParseJsonText(text).get<Struct>();
} catch (const nlohmann::json::exception& error) {
  return Corrupt("{} is malformed (JSON error {})", what, error.id);
}

/// Parses the reply to a request, or returns the error of that request.
template <typename Struct>
StatusOr<Struct> ParseReply(const StatusOr<std::string>& reply, std::string_view what) {
  return reply.ok() ? ParseStruct<Struct>(*reply, what) : reply.status();
}

}  // namespace sixfold
