// Implements the actions of Secrets Manager that read secrets.
#include <absl/strings/match.h>

#include <algorithm>

#include "core/rds/action/tags.h"
#include "core/rds/secrets/secret_actions.h"
#include "core/rds/secrets/secret_lookup.h"

namespace sixfold::rds {
namespace {

constexpr int64_t kMaxSecretResults = 100;

/// Returns the shape SecretListEntry. DescribeSecret has another name for `stages_member`.
Json SecretDescription(const Call& call, const Json& secret, const char* stages_member) {
  Json result{{"ARN", SecretArn(call.account, secret)},
              {"Name", secret.at("name")},
              {"CreatedDate", Timestamp(secret.at("created_us"))},
              {"LastChangedDate", Timestamp(secret.at("changed_us"))},
              {"RotationEnabled", false}};
  if (secret.at("description") != "") result["Description"] = secret.at("description");
  if (secret.at("managed_by") != "") result["OwningService"] = secret.at("managed_by");
  if (secret.at("deleted_us") != 0) result["DeletedDate"] = Timestamp(secret.at("deleted_us"));
  if (!secret.at("tags").empty()) result["Tags"] = TagList(secret.at("tags"));
  for (const Json& version : secret.at("versions"))
    result[stages_member][version.at("id").get<std::string>()] = version.at("stages");
  return result;
}

Json DescribeSecret(const Call& call) {
  return SecretDescription(call, FindSecret(call, call.parameters.RequiredText("SecretId")),
                           "VersionIdsToStages");
}

Json SecretVersionEntry(const Json& version) {
  return {{"VersionId", version.at("id")},
          {"VersionStages", version.at("stages")},
          {"CreatedDate", Timestamp(version.at("created_us"))}};
}

Json GetSecretValue(const Call& call) {
  const Json secret = ReadSecretValues(call, call.parameters.RequiredText("SecretId"));
  const auto id = call.parameters.Text("VersionId");
  auto stage = call.parameters.Text("VersionStage");
  if (!id && !stage) stage = kCurrentStage;
  const Json* const version = FindSecretVersion(secret, id, stage);
  if (version == nullptr)
    throw AwsError(kSecretNotFound, "Secrets Manager can't find the specified secret value for {}.",
                   id ? "VersionId: " + *id : "staging label: " + *stage);
  Json result = SecretVersionEntry(*version);
  result.update({{"ARN", SecretArn(call.account, secret)},
                 {"Name", secret.at("name")},
                 {"SecretString", version->value("secret_string", Json())},
                 {"SecretBinary", version->value("secret_binary", Json())}});
  return result;
}

/// A secret has at most 20 versions, which fit in one page.
Json ListSecretVersionIds(const Call& call) {
  const Json secret = FindSecret(call, call.parameters.RequiredText("SecretId"));
  Json versions = Json::array();
  for (const Json& version : secret.at("versions")) versions.push_back(SecretVersionEntry(version));
  return {{"ARN", SecretArn(call.account, secret)},
          {"Name", secret.at("name")},
          {"Versions", std::move(versions)}};
}

/// Secrets have no resource policies, so the response never has one.
Json GetResourcePolicy(const Call& call) {
  const Json secret = FindSecret(call, call.parameters.RequiredText("SecretId"));
  return {{"ARN", SecretArn(call.account, secret)}, {"Name", secret.at("name")}};
}

/// Returns the texts of a secret that a filter with this key searches.
std::vector<std::string> FilteredTexts(const Json& secret, const std::string& key) {
  std::vector<std::string> texts;
  const bool all = key == "all";
  if (all || key == "name") texts.push_back(secret.at("name"));
  if (all || key == "description") texts.push_back(secret.at("description"));
  if (key == "owning-service") texts.push_back(secret.at("managed_by"));
  for (const auto& [tag, value] : secret.at("tags").items()) {
    if (all || key == "tag-key") texts.push_back(tag);
    if (all || key == "tag-value") texts.push_back(value);
  }
  return texts;
}

/// The values of a filter are prefixes. A value that starts with "!" excludes secrets.
bool SecretMatches(const Json& secret, const Parameters& filter) {
  const std::string key = filter.RequiredText("Key");
  const std::vector<std::string> texts = FilteredTexts(secret, key);
  const auto has_prefix = [&](const std::string& prefix) {
    return std::ranges::any_of(texts, [&](const std::string& text) {
      return key == "all" || key == "description" ? absl::StartsWithIgnoreCase(text, prefix)
                                                  : text.starts_with(prefix);
    });
  };
  std::optional<bool> included;
  for (const std::string& value : filter.TextList("Values")) {
    if (!value.starts_with('!')) {
      included = included.value_or(false) || has_prefix(value);
    } else if (has_prefix(value.substr(1))) {
      return false;
    }
  }
  return included.value_or(true);
}

std::vector<Json> SelectedSecrets(const Call& call) {
  static constexpr std::string_view kKeys[] = {"name",      "description",    "tag-key",
                                               "tag-value", "owning-service", "all"};
  const std::vector<Parameters> filters = call.parameters.StructureList("Filters");
  for (const Parameters& filter : filters)
    if (!std::ranges::contains(kKeys, filter.RequiredText("Key")))
      throw AwsError(kInvalidSecretParameter, "The key of a filter must be one of {}.",
                     fmt::join(kKeys, ", "));
  const bool with_deleted = call.parameters.Bool("IncludePlannedDeletion").value_or(false);
  std::vector<Json> secrets;
  for (const Json& secret : AllSecrets(call))
    if ((with_deleted || secret.at("deleted_us") == 0) &&
        std::ranges::all_of(filters, std::bind_front(SecretMatches, std::cref(secret))))
      secrets.push_back(secret);
  return secrets;
}

/// Returns a text that orders secrets by the time of their creation. It also serves as NextToken.
std::string SecretPosition(const Json& secret) {
  return fmt::format("{:020}{}", secret.at("created_us").get<int64_t>(),
                     secret.at("id").get<std::string>());
}

Json ListSecrets(const Call& call) {
  const std::string order = call.parameters.Text("SortOrder").value_or("asc");
  if (order != "asc" && order != "desc")
    throw AwsError(kInvalidSecretParameter, "The parameter SortOrder must be asc or desc.");
  const auto precedes = [&order](const std::string& first, const std::string& second) {
    return order == "asc" ? first < second : second < first;
  };
  const size_t limit =
      call.parameters.Integer("MaxResults", 1, kMaxSecretResults).value_or(kMaxSecretResults);
  std::vector<Json> secrets = SelectedSecrets(call);
  std::ranges::sort(secrets, precedes, SecretPosition);
  if (const auto token = call.parameters.Text("NextToken"))
    std::erase_if(secrets, [&](const Json& one) { return precedes(SecretPosition(one), *token); });
  Json result{{"SecretList", Json::array()}};
  for (size_t i = 0; i < std::min(limit, secrets.size()); ++i)
    result["SecretList"].push_back(SecretDescription(call, secrets[i], "SecretVersionsToStages"));
  if (secrets.size() > limit) result["NextToken"] = SecretPosition(secrets[limit]);
  return result;
}

}  // namespace

void AddSecretReadActions(ActionTable& table) {
  table.Add(Service::kSecretsManager,
            {{"DescribeSecret", ApiRole::kViewer, {"SecretId"}, DescribeSecret},
             {"GetResourcePolicy", ApiRole::kViewer, {"SecretId"}, GetResourcePolicy},
             {"GetSecretValue",
              ApiRole::kAdmin,
              {"SecretId", "VersionId", "VersionStage"},
              GetSecretValue},
             {"ListSecretVersionIds",
              ApiRole::kViewer,
              {"SecretId", "IncludeDeprecated"},
              ListSecretVersionIds},
             {"ListSecrets",
              ApiRole::kViewer,
              {"Filters", "IncludePlannedDeletion", "MaxResults", "NextToken", "SortOrder"},
              ListSecrets}});
}

}  // namespace sixfold::rds
