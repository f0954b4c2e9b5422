#include "core/control/cluster/service/admin_requests.h"

#include <nlohmann/json.hpp>

#include "core/base/json_text.h"
#include "core/base/log.h"

namespace sixfold::control {
namespace {

constexpr uint64_t kSessionRequestTimeoutMs = 15'000;
constexpr uint64_t kPasswordResetTimeoutMs = 60'000;  // Allows for a lock wait and a commit.

StatusOr<std::string> DecodeAdminReply(const std::string& instance,
                                       const StatusOr<std::string>& reply) {
  if (!reply.ok())
    return Unavailable("instance {} is unreachable: {}", instance, MessageOf(reply.status()));
  auto json = TryParseJsonText<nlohmann::ordered_json>(*reply);
  if (!json.is_object()) return Internal("instance {} sent a malformed reply", instance);
  if (json["ok"] == true) {
    json["instance"] = instance;
    return FormatJson(json);
  }
  const auto code = json["code"], error = json["error"];
  return MakeStatus(code.is_number() && code != 0 ? static_cast<StatusCode>(code.get<int>())
                                                  : StatusCode::kInternal,
                    "instance {}: {}", instance,
                    error.is_string() ? error.get<std::string>() : "request failed");
}

}  // namespace

void AdminRequests::ListSessions(const std::string& instance, uint64_t after,
                                 const Call::Done& answer) const {
  const nlohmann::json request{{"cmd", "sessions"}, {"after", after}};
  Send(instance, FormatJson(request), kSessionRequestTimeoutMs, answer);
}

void AdminRequests::KillSession(const std::string& instance, uint64_t session, bool query_only,
                                const Call::Done& answer) const {
  const nlohmann::json request{{"cmd", "kill"}, {"session", session}, {"query_only", query_only}};
  Send(instance, FormatJson(request), kSessionRequestTimeoutMs, [=](StatusOr<std::string> reply) {
    if (reply.ok())
      log::Info("{}: killed {}session {} at an operator's request", instance,
                query_only ? "the statement of " : "", session);
    answer(std::move(reply));
  });
}

void AdminRequests::ResetMasterPassword(const std::string& writer, const std::string& password,
                                        const Call::Done& answer) const {
  const nlohmann::json request{{"cmd", "reset_password"}, {"password", password}};
  Send(writer, FormatJson(request), kPasswordResetTimeoutMs, [answer](StatusOr<std::string> reply) {
    if (reply.ok()) log::Warning("the master password was reset at an administrator's request");
    answer(std::move(reply));
  });
}

void AdminRequests::Send(const std::string& id, const std::string& request, uint64_t timeout_ms,
                         const Call::Done& answer) const {
  if (id.empty())
    return answer(Unavailable("the cluster currently has no writer; see `sixfoldctl status`"));
  Instance* const instance = instances_.Find(id);
  if (instance == nullptr) return answer(NotFound("there is no instance {}", id));
  calls_.Keep(
      [&](Call::Done done) { return instance->SendRequest(request, timeout_ms, std::move(done)); },
      [id, answer](StatusOr<std::string> reply) { answer(DecodeAdminReply(id, reply)); });
}

}  // namespace sixfold::control
