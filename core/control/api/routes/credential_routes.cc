// The routes of access keys and secrets. Both apply to all clusters, so only the API of the first
// cluster in the configuration file serves them. A token of another cluster gives no access.
#include "core/base/random.h"
#include "core/base/uuid.h"
#include "core/control/api/api_exchange.h"
#include "core/control/fleet/credentials/access_keys.h"
#include "core/control/fleet/credentials/secrets.h"

namespace sixfold::control {
namespace {

template <void (*Handler)(Exchange&)>
void InFirstCluster(Exchange& call) {
  if (call.features.access_keys != nullptr) return Handler(call);
  SendError(call.reply, 409,
            "access keys and secrets belong to the first cluster in the configuration file; send "
            "the request to that cluster");
}

/// Sends an error and returns false if the body has a member that is not in `known`.
bool HasOnlyMembers(const Exchange& call, std::initializer_list<std::string_view> known) {
  for (const auto& [name, value] : call.body.items()) {
    if (std::ranges::count(known, name) != 0) continue;
    SendError(call.reply, 400,
              fmt::format("unknown member \"{}\"; expected {}", name, fmt::join(known, ", ")));
    return false;
  }
  return true;
}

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
  const auto entries = call.features.access_keys->List();
  if (!entries.ok()) return SendError(call.reply, entries.status());
  OrderedJson keys = OrderedJson::array();
  for (const AccessKeyEntry& entry : *entries) keys.push_back(AccessKeyJson(entry));
  call.reply(200, Serialize({{"ok", true}, {"keys", std::move(keys)}}));
}

void ShowAccessKey(Exchange& call) {
  const auto entry = call.features.access_keys->Find(call.name);
  if (!entry.ok()) return SendError(call.reply, entry.status());
  call.reply(200, Serialize({{"ok", true}, {"key", AccessKeyJson(*entry)}}));
}

void CreateAccessKey(Exchange& call) {
  if (!HasOnlyMembers(call, {"role", "db_users"})) return;
  std::optional<std::vector<std::string>> db_users;
  if (!call.body["db_users"].is_null())
    db_users = call.body["db_users"].get<std::vector<std::string>>();
  const auto created = [reply = call.reply](const StatusOr<AccessKeyEntry>& entry) {
    if (!entry.ok()) return SendError(reply, entry.status());
    OrderedJson key = AccessKeyJson(*entry);
    key["secret_key"] = entry->key.secret_key;
    reply(200, Serialize({{"ok", true}, {"key", std::move(key)}}));
  };
  call.features.access_keys->Create(call.body.value("role", "viewer"), db_users, created);
}

void RevokeAccessKey(Exchange& call) {
  call.features.access_keys->Revoke(call.name, [reply = call.reply](const Status& status) {
    if (!status.ok()) return SendError(reply, status);
    reply(200, Serialize({{"ok", true}}));
  });
}

// Secrets.

ResultCallback<Secret> SecretReply(const Exchange& call, bool with_values = false) {
  return [reply = call.reply, with_values](const StatusOr<Secret>& secret) {
    if (!secret.ok()) return SendError(reply, secret.status());
    reply(200, Serialize({{"ok", true}, {"secret", SecretJson(*secret, with_values)}}));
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
  const auto secrets = call.features.secrets->List(QueryText(call, "name").value_or(""));
  if (!secrets.ok()) return SendError(call.reply, secrets.status());
  OrderedJson list = OrderedJson::array();
  for (const Secret& secret : *secrets) list.push_back(SecretJson(secret, /*with_values=*/false));
  call.reply(200, Serialize({{"ok", true}, {"secrets", std::move(list)}}));
}

void ShowSecret(Exchange& call) { SecretReply(call)(call.features.secrets->Find(call.name)); }

void ShowSecretValues(Exchange& call) {
  SecretReply(call, /*with_values=*/true)(call.features.secrets->Find(call.name));
}

void CreateSecret(Exchange& call) {
  if (!HasOnlyMembers(call, {"name", "managed_by", "description", "tags", "secret_string",
                             "secret_binary", "version_id"}))
    return;
  const auto contents = SecretChangeOf(call.body);
  if (!contents.ok()) return SendError(call.reply, contents.status());
  call.features.secrets->Create(call.body.value("name", ""), call.body.value("managed_by", ""),
                                *contents, SecretReply(call));
}

void ModifySecret(Exchange& call) {
  if (!HasOnlyMembers(call, {"description", "tags", "secret_string", "secret_binary", "version_id",
                             "stages", "move_stage"}))
    return;
  const auto change = SecretChangeOf(call.body);
  if (!change.ok()) return SendError(call.reply, change.status());
  call.features.secrets->Change(call.name, *change, SecretReply(call));
}

void DeleteSecret(Exchange& call) {
  if (!HasOnlyMembers(call, {"recovery_days"})) return;
  call.features.secrets->Delete(call.name,
                                call.body.value("recovery_days", Secrets::kDefaultRecoveryDays),
                                SecretReply(call));
}

void RestoreSecret(Exchange& call) { call.features.secrets->Restore(call.name, SecretReply(call)); }

constexpr RouteHandler kCredentialRoutes[] = {
    {{"GET", "/v1/keys"}, InFirstCluster<ListAccessKeys>},
    {{"POST", "/v1/keys"}, InFirstCluster<CreateAccessKey>},
    {{"GET", "/v1/keys/*"}, InFirstCluster<ShowAccessKey>},
    {{"DELETE", "/v1/keys/*"}, InFirstCluster<RevokeAccessKey>},
    {{"GET", "/v1/secrets"}, InFirstCluster<ListSecrets>},
    {{"POST", "/v1/secrets"}, InFirstCluster<CreateSecret>},
    {{"GET", "/v1/secrets/*"}, InFirstCluster<ShowSecret>},
    {{"PUT", "/v1/secrets/*"}, InFirstCluster<ModifySecret>},
    {{"DELETE", "/v1/secrets/*"}, InFirstCluster<DeleteSecret>},
    {{"GET", "/v1/secrets/*/values"}, InFirstCluster<ShowSecretValues>},
    {{"POST", "/v1/secrets/*/restore"}, InFirstCluster<RestoreSecret>},
};

}  // namespace

std::span<const RouteHandler> CredentialRoutes() { return kCredentialRoutes; }

}  // namespace sixfold::control
