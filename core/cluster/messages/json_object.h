// JsonObject carries a JSON object through code that does not depend on its type, such as the
// parameters and the result of an operation. Unlike the JSON library's values, it cannot be
// mistaken for text, and Text() and As() never throw.
#pragma once

#include <string>
#include <utility>

#include "core/cluster/messages/json_struct.h"

namespace sixfold {

class JsonObject {
 public:
  /// Converts a struct or a JSON value. Anything that is not an object gives an empty one.
  static JsonObject Of(nlohmann::ordered_json value) {
    JsonObject object;
    if (value.is_object()) object.json_ = std::move(value);
    return object;
  }

  const nlohmann::ordered_json& json() const { return json_; }

  /// Returns the string under `key`, or an empty string if there is none.
  std::string Text(const char* key) const { return JsonMemberText(json_, key); }

  /// Converts the object to a struct. Returns DataLoss, which names `what`, if it does not fit.
  template <typename Struct>
  StatusOr<Struct> As(std::string_view what) const try {
    return json_.get<Struct>();
  } catch (const nlohmann::json::exception& error) {
    return Corrupt("{} is malformed (JSON error {})", what, error.id);
  }

  bool operator==(const JsonObject&) const = default;

 private:
  nlohmann::ordered_json json_ = nlohmann::ordered_json::object();
};

template <typename Json>
void to_json(Json& json, const JsonObject& object) {
  json = Json(object.json());
}

/// Also accepts a string that contains the object, as older records have.
template <typename Json>
void from_json(const Json& json, JsonObject& object) {
  using Ordered = nlohmann::ordered_json;
  object =
      JsonObject::Of(json.is_string() ? TryParseJsonText<Ordered>(json.template get<std::string>())
                                      : Ordered(json));
}

/// Converts the result of a job, or returns the error of that job.
template <typename Struct>
StatusOr<Struct> ParseReply(const StatusOr<JsonObject>& result, std::string_view what) {
  return result.ok() ? result->As<Struct>(what) : result.status();
}

}  // namespace sixfold
