// Encodes and decodes the commands of the control sockets and of the links between hosts.
//
// A command is a JSON object whose key "cmd" has the `kCommand` of its struct. A struct without
// members needs no JSON_STRUCT. An instance, the proxy and the replicator reply {"ok":true, ...} or
// {"ok":false,"error":"message"}.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/cluster/messages/json_struct.h"

namespace sixfold {

template <typename Command>
std::string EncodeCommand(const Command& command) {
  nlohmann::ordered_json json{{"cmd", Command::kCommand}};
  if constexpr (!std::is_empty_v<Command>) to_json(json, command);
  return FormatJsonLossy(json);
}

/// Holds a request whose command is not known yet. It accepts any text.
class ReceivedCommand {
 public:
  explicit ReceivedCommand(std::string_view text)
      : json_(TryParseJsonText(text)), name_(FindJsonMember<std::string>(json_, "cmd")) {}

  /// Returns the name of the command, or nothing if the request is malformed.
  const std::optional<std::string>& name() const { return name_; }

  /// Returns the command, or nothing if the request is another one. Throws
  /// nlohmann::json::exception if a key that is not lenient has the wrong type, or a required one
  /// is missing.
  template <typename Command>
  std::optional<Command> As() const {
    if (!Is<Command>()) return std::nullopt;
    Command command;
    if constexpr (!std::is_empty_v<Command>) from_json(json_, command);
    return command;
  }

  template <typename Command>
  bool Is() const {
    return name_ == Command::kCommand;
  }

 private:
  nlohmann::json json_;
  std::optional<std::string> name_;
};

namespace messages {

/// Asks any process for its status. Each kind of process has its own reply.
struct StatusCommand {
  static constexpr char kCommand[] = "status";
};

/// Makes the proxy or the replicator read its configuration again.
struct ReloadCommand {
  static constexpr char kCommand[] = "reload";
};

/// Holds the keys of a reply that say whether the command has succeeded.
struct Outcome {
  std::optional<bool> ok = {};
  std::optional<std::string> error = {};
  std::optional<int> code = {};  // The number of a StatusCode.
};
JSON_STRUCT(Outcome) { JSON_LENIENT(ok, error, code); }

}  // namespace messages

/// Returns a successful reply with the keys of `result`.
template <typename Result = messages::Outcome>
std::string EncodeSuccess(const Result& result = {}) {
  nlohmann::json json = result;
  json["ok"] = true;
  return FormatJsonLossy(json);
}

inline std::string EncodeRefusal(std::string_view error) {
  return EncodeStruct(messages::Outcome{false, std::string(error)});
}

/// Returns a refusal with a status code, from which sixfoldd derives the HTTP status.
inline std::string EncodeRefusal(const Status& error) {
  return EncodeStruct(
      messages::Outcome{false, std::string(MessageOf(error)), static_cast<int>(error.code())});
}

/// Returns OK for a successful reply, the error of a request that got no reply, or the refusal,
/// which has `default_code` if it names no code. Returns Internal if the reply is malformed.
inline Status StatusOfReply(const StatusOr<std::string>& reply,
                            StatusCode default_code = StatusCode::kFailedPrecondition) {
  RETURN_IF_ERROR(reply.status());
  const auto outcome = TryParseJsonText(*reply).get<messages::Outcome>();
  if (outcome.ok == true) return OkStatus();
  if (!outcome.error) return Internal("malformed reply \"{}\"", *reply);
  return Status(outcome.code > 0 ? static_cast<StatusCode>(*outcome.code) : default_code,
                *outcome.error);
}

/// Returns the result in a successful reply, or an error as StatusOfReply() does.
template <typename Result>
StatusOr<Result> ResultOfReply(const StatusOr<std::string>& reply,
                               StatusCode default_code = StatusCode::kFailedPrecondition) {
  RETURN_IF_ERROR(StatusOfReply(reply, default_code));
  auto result = ParseStruct<Result>(*reply, "the reply");
  if (!result.ok()) return Internal("malformed reply \"{}\"", *reply);
  return result;
}

}  // namespace sixfold
