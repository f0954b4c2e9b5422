// The routes of access keys, secrets, tokens, sessions and the master account.
#include <absl/strings/numbers.h>

#include "core/base/log.h"
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/cluster/messages/instance_commands.h"
#include "core/control/api/api_exchange.h"
#include "core/control/cluster/service/pending_password.h"
#include "core/control/cluster/view/cluster_view.h"
#include "core/control/fleet/credentials/access_keys.h"
#include "core/control/fleet/credentials/secrets.h"
#include "core/control/host/certificates/certificate_keeper.h"
#include "core/control/host/supervisor/supervisor.h"
#include "core/control/monitoring/events/event_history.h"

namespace sixfold::control {
namespace {

constexpr int64_t kTokenHours = 24;
constexpr int64_t kTokenHoursMax = 24 * 366;
constexpr uint64_t kSessionRequestTimeoutMs = 15'000;

// Access keys.

OrderedJson AccessKeyJson(const AccessKeyEntry& entry) {
  const AccessKey& key = entry.key;
  return {{"access_key", key.access_key},
          {"role", key.role},
          {"db_users", key.db_users ? OrderedJson(*key.db_users) : OrderedJson()},
          {"source", entry.from_file ? "file" : "api"},
          {"state", entry.revoked ? "revoked" : "valid"},
          {"created_us", entry.created_us}};
}

void ListAccessKeys(Exchange& call) {
  const auto entries = call.deployment.access_keys->List();
  if (!entries.ok()) return SendError(call.reply, entries.status());
  SendOk(call.reply, {{"keys", JsonArray(*entries, AccessKeyJson)}});
}

void ShowAccessKey(Exchange& call) {
  const auto entry = call.deployment.access_keys->Find(call.name);
  if (!entry.ok()) return SendError(call.reply, entry.status());
  SendOk(call.reply, {{"key", AccessKeyJson(*entry)}});
}

void CreateAccessKey(Exchange& call) {
  if (!HasOnlyMembers(call, {"role", "db_users"})) return;
  std::optional<std::vector<std::string>> db_users;
  if (!call.body["db_users"].is_null())
    db_users = call.body["db_users"].get<std::vector<std::string>>();
  const auto created = RenderedReply(call, [](const AccessKeyEntry& entry) {
    OrderedJson json{{"key", AccessKeyJson(entry)}};
    json["key"]["secret_key"] = entry.key.secret_key;
    return json;
  });
  call.deployment.access_keys->Create(call.body.value("role", "viewer"), db_users, created);
}

void RevokeAccessKey(Exchange& call) {
  call.deployment.access_keys->Revoke(call.name, StatusReply(call));
}

// Secrets.

ResultCallback<Secret> SecretReply(const Exchange& call, bool with_values = false) {
  return [reply = call.reply, with_values](const StatusOr<Secret>& secret) {
    if (!secret.ok()) return SendError(reply, secret.status());
    SendOk(reply, {{"secret", SecretJson(*secret, with_values)}});
  };
}

StatusOr<SecretChange> SecretChangeOf(const OrderedJson& body) {
  SecretChange change;
  if (body.contains("description")) change.description = body["description"].get<std::string>();
  for (const auto& [key, value] : body.value("tags", std::map<std::string, OrderedJson>()))
    change.tags[key] = value.is_null() ? std::nullopt : std::optional(value.get<std::string>());
  if (body.contains("move_stage")) {
    const OrderedJson& move = body["move_stage"];
    change.move = StageMove{move.at("stage"), move.value("from", ""), move.value("to", "")};
  }
  const bool binary = body.contains("secret_binary");
  if (!binary && !body.contains("secret_string")) return change;
  if (binary && body.contains("secret_string"))
    return InvalidArgument("a secret has a string value or a binary value, but not both");
  SystemRandom random;
  change.version = SecretVersion{.id = body.value("version_id", Uuid::Generate(random).ToString()),
                                 .stages = body.value("stages", std::set<std::string>()),
                                 .binary = binary,
                                 .value = body[binary ? "secret_binary" : "secret_string"]};
  return change;
}

void ListSecrets(Exchange& call) {
  const auto secrets = call.deployment.secrets->List(QueryText(call, "name").value_or(""));
  if (!secrets.ok()) return SendError(call.reply, secrets.status());
  OrderedJson list = OrderedJson::array();
  for (const Secret& secret : *secrets) list.push_back(SecretJson(secret, /*with_values=*/false));
  SendOk(call.reply, {{"secrets", std::move(list)}});
}

void ShowSecret(Exchange& call) { SecretReply(call)(call.deployment.secrets->Find(call.name)); }

void ShowSecretValues(Exchange& call) {
  SecretReply(call, /*with_values=*/true)(call.deployment.secrets->Find(call.name));
}

void CreateSecret(Exchange& call) {
  if (!HasOnlyMembers(call, {"name", "managed_by", "description", "tags", "secret_string",
                             "secret_binary", "version_id"}))
    return;
  const auto contents = SecretChangeOf(call.body);
  if (!contents.ok()) return SendError(call.reply, contents.status());
  call.deployment.secrets->Create(call.body.value("name", ""), call.body.value("managed_by", ""),
                                  *contents, SecretReply(call));
}

void ModifySecret(Exchange& call) {
  if (!HasOnlyMembers(call, {"description", "tags", "secret_string", "secret_binary", "version_id",
                             "stages", "move_stage"}))
    return;
  const auto change = SecretChangeOf(call.body);
  if (!change.ok()) return SendError(call.reply, change.status());
  call.deployment.secrets->Change(call.name, *change, SecretReply(call));
}

void DeleteSecret(Exchange& call) {
  if (!HasOnlyMembers(call, {"recovery_days"})) return;
  call.deployment.secrets->Delete(call.name,
                                  call.body.value("recovery_days", Secrets::kDefaultRecoveryDays),
                                  SecretReply(call));
}

void RestoreSecret(Exchange& call) {
  call.deployment.secrets->Restore(call.name, SecretReply(call));
}

// Tokens.

int64_t NowSeconds(const Exchange& call) { return call.clock.WallMicros() / 1'000'000; }

void IssueToken(Exchange& call) {
  const auto role = ParseApiRole(call.body.value("role", "viewer"));
  const int64_t hours = call.body.value("hours", kTokenHours);
  if (!role || hours < 1 || hours > kTokenHoursMax)
    return SendError(
        call.reply, 400,
        fmt::format(
            "\"role\" must be viewer, operator or admin, and \"hours\" must be from 1 to {}",
            kTokenHoursMax));
  const int64_t until_s = NowSeconds(call) + hours * 3600;
  const auto issued = call.deployment.tokens.Issue(*role, until_s, NowSeconds(call));
  if (!issued.ok()) return SendError(call.reply, issued.status());
  SendOk(call.reply, {{"id", issued->id}, {"token", issued->token}, {"until", until_s}});
}

void ListTokens(Exchange& call) {
  OrderedJson tokens = OrderedJson::array();
  for (const ApiTokens::Entry& token : call.deployment.tokens.List(NowSeconds(call)))
    tokens.push_back({{"id", token.id}, {"role", NameOf(token.role)}, {"until", token.until_s}});
  SendOk(call.reply, {{"tokens", std::move(tokens)}});
}

/// Revokes the token that the path names, or all tokens if it names none.
void RevokeTokens(Exchange& call) {
  const std::string& id = call.name;
  const Status revoked = id.empty() ? call.deployment.tokens.RevokeAll()
                                    : call.deployment.tokens.Revoke(id, NowSeconds(call));
  if (!revoked.ok()) return SendError(call.reply, revoked);
  log::Info("revoked {}", id.empty() ? "all API tokens" : "API token " + id);
  SendOk(call.reply);
}

// Sessions and accounts. These routes work without a free MySQL connection.

std::string InstanceOrWriter(const Exchange& call, const std::string& id) {
  return id.empty() ? call.cluster->view.writer() : id;
}

void ListSessions(Exchange& call) {
  uint64_t after = 0;
  if (const auto text = QueryText(call, "after"); text && !absl::SimpleAtoi(*text, &after))
    return SendError(call.reply, 400, "the parameter \"after\" must be a session id");
  const std::string id = InstanceOrWriter(call, QueryText(call, "instance").value_or(""));
  const Supervisor& supervisor = call.cluster->supervisor;
  if (supervisor.suspended() && call.cluster->config.FindInstance(id) != nullptr)
    return SendOk(call.reply,
                  {{"instance", id}, {"more", false}, {"sessions", OrderedJson::array()}});
  supervisor.instances().SendCommand(id, EncodeCommand(messages::SessionsCommand{after}),
                                     kSessionRequestTimeoutMs, DocumentReply(call));
}

void KillSession(Exchange& call) {
  uint64_t session = 0;
  if (!absl::SimpleAtoi(call.name, &session))
    return SendError(call.reply, 400, "expected a numeric session id");
  const bool query_only = call.body.value("query_only", false);
  const std::string id = InstanceOrWriter(call, call.body.value("instance", ""));
  const auto answered = [=, send = DocumentReply(call)](const StatusOr<std::string>& reply) {
    if (reply.ok())
      log::Info("{}: killed {}session {} at an operator's request", id,
                query_only ? "the statement of " : "", session);
    send(reply);
  };
  const std::string command = EncodeCommand(messages::KillCommand{session, query_only});
  call.cluster->supervisor.instances().SendCommand(id, command, kSessionRequestTimeoutMs, answered);
}

void ResetMasterPassword(Exchange& call) {
  const OrderedJson& password = call.body["password"];
  if (!password.is_string())
    return SendError(call.reply, 400, R"(expected {"password": "<string>"})");
  if (call.cluster->pending_password.must_wait()) {
    const auto render = [](bool in_effect) { return OrderedJson{{"pending", !in_effect}}; };
    return call.cluster->pending_password.Set(password, RenderedReply(call, render));
  }
  const auto answered = [&events = call.deployment.events, id = call.cluster_id,
                         send = DocumentReply(call)](const StatusOr<std::string>& reply) {
    if (reply.ok())
      events.RecordCluster(id, EventCategory::kConfigurationChange,
                           "The master password was reset.", EventScope::kThisHost);
    send(reply);
  };
  SendMasterPassword(call.cluster->supervisor.instances(), call.cluster->view.writer(), password,
                     answered);
}

// The client CA.

void ShowCaCertificate(Exchange& call) {
  const std::string& pem = call.cluster->view.sources().certificates.findings().ca_pem;
  if (!pem.empty()) return SendOk(call.reply, {{"certificate", pem}});
  SendError(call.reply, NotFound("cluster {} has no CA certificate yet; see `sixfoldctl status`",
                                 call.cluster_id));
}

void RenewCaCertificate(Exchange& call) {
  ClientCa& ca = call.deployment.client_ca;
  ca.Renew(HasFlag(call, "new_key"), [&ca, reply = call.reply](const Status& stored) {
    if (!stored.ok()) return SendError(reply, stored);
    SendOk(reply, {{"certificate", ca.signer()->certificate.ToPem()}});
  });
}

}  // namespace

std::vector<RouteHandler> CredentialRoutes() {
  using enum ApiRole;
  using enum RouteNeed;
  return {
      {{"GET", "/v1/ca_certificate", kViewer}, ShowCaCertificate},
      {{"POST", "/v1/ca_certificate", kAdmin}, RenewCaCertificate, kDeployment},
      {{"POST", "/v1/tokens", kAdmin}, IssueToken, kDeployment},
      {{"GET", "/v1/tokens", kAdmin}, ListTokens, kDeployment},
      {{"DELETE", "/v1/tokens", kAdmin}, RevokeTokens, kDeployment},
      {{"DELETE", "/v1/tokens/*", kAdmin}, RevokeTokens, kDeployment},
      {{"GET", "/v1/sessions", kOperator}, ListSessions},
      {{"POST", "/v1/sessions/*/kill", kOperator}, KillSession},
      {{"PUT", "/v1/master_password", kAdmin}, ResetMasterPassword, kProcesses},
      {{"GET", "/v1/keys", kAdmin}, ListAccessKeys, kCredentials},
      {{"POST", "/v1/keys", kAdmin}, CreateAccessKey, kCredentials},
      {{"GET", "/v1/keys/*", kAdmin}, ShowAccessKey, kCredentials},
      {{"DELETE", "/v1/keys/*", kAdmin}, RevokeAccessKey, kCredentials},
      {{"GET", "/v1/secrets", kViewer}, ListSecrets, kCredentials},
      {{"POST", "/v1/secrets", kAdmin}, CreateSecret, kCredentials},
      {{"GET", "/v1/secrets/*", kViewer}, ShowSecret, kCredentials},
      {{"PUT", "/v1/secrets/*", kAdmin}, ModifySecret, kCredentials},
      {{"DELETE", "/v1/secrets/*", kAdmin}, DeleteSecret, kCredentials},
      {{"GET", "/v1/secrets/*/values", kAdmin}, ShowSecretValues, kCredentials},
      {{"POST", "/v1/secrets/*/restore", kAdmin}, RestoreSecret, kCredentials},
  };
}

}  // namespace sixfold::control
