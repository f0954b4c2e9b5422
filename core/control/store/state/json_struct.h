// Converts between structs and the JSON in the store and in the messages of the hosts. A struct
// declares its members with NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE. If some keys may be absent, or
// differ from the names of the members, it uses the general form:
//
//   JSON_STRUCT(HostReport) {
//     JSON_REQUIRED(host, instances);
//     JSON_OPTIONAL(backup);
//     json.Required("leads", value.is_leader);
//   }
//
// Unknown keys are ignored, and an absent optional key leaves the member's default. A key that is
// added to an existing message must be optional. An empty std::optional is null if its key is
// required, and is omitted otherwise.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <type_traits>

#include "core/base/json_text.h"
#include "core/base/status.h"

namespace sixfold::control {

struct JsonMemberReader {
  static constexpr bool kReads = true;

  void Required(const char* key, auto& member) const { object.at(key).get_to(member); }
  template <typename T>
  void Required(const char* key, std::optional<T>& member) const {
    if (!object.at(key).is_null()) Required(key, member.emplace());
  }
  void Optional(const char* key, auto& member) const { member = object.value(key, member); }
  template <typename T>
  void Optional(const char* key, std::optional<T>& member) const {
    if (object.contains(key)) Required(key, member.emplace());
  }

  const nlohmann::json& object;
};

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

  nlohmann::json& object;
};

/// Defines both conversions of `Type`, in its namespace. In the body that follows, `value` is the
/// struct, and `json` is one of the two classes above, which is named `Mapper`.
#define JSON_STRUCT(Type)                                                               \
  template <typename Mapper>                                                            \
  void MapJsonMembers(std::type_identity<Type>, Mapper json, auto& value);              \
  inline void to_json(nlohmann::json& json, const Type& value) {                        \
    MapJsonMembers(std::type_identity<Type>(), control::JsonMemberWriter{json}, value); \
  }                                                                                     \
  inline void from_json(const nlohmann::json& json, Type& value) {                      \
    MapJsonMembers(std::type_identity<Type>(), control::JsonMemberReader{json}, value); \
  }                                                                                     \
  template <typename Mapper>                                                            \
  void MapJsonMembers(std::type_identity<Type>, Mapper json, auto& value)
#define JSON_REQUIRED(...) NLOHMANN_JSON_PASTE(JSON_REQUIRED_MEMBER, __VA_ARGS__)
#define JSON_OPTIONAL(...) NLOHMANN_JSON_PASTE(JSON_OPTIONAL_MEMBER, __VA_ARGS__)
#define JSON_REQUIRED_MEMBER(name) json.Required(#name, value.name);
#define JSON_OPTIONAL_MEMBER(name) json.Optional(#name, value.name);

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

}  // namespace sixfold::control
