#include "core/rds/groups/aurora_parameters.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_replace.h>

#include <algorithm>

#include "core/rds/protocol/aws_error.h"

namespace sixfold::rds {
namespace {

constexpr std::string_view kParameterTagPrefix = "rds:parameter:";

/// The parameters of Aurora MySQL that concern AWS or Aurora's own implementation.
constexpr std::string_view kAuroraOnlyParameters[] = {
    "aurora_binlog_replication_max_yield_seconds",
    "aurora_binlog_replication_sec_index_parallel_workers",
    "aurora_disable_hash_join",
    "aurora_enable_repl_bin_log_filtering",
    "aurora_enable_replica_log_compression",
    "aurora_enable_staggered_replica_restart",
    "aurora_enable_zdr",
    "aurora_enhanced_binlog",
    "aurora_fwd_master_idle_timeout",
    "aurora_fwd_master_max_connections_pct",
    "aurora_in_memory_relaylog",
    "aurora_jemalloc_background_thread",
    "aurora_jemalloc_dirty_decay_ms",
    "aurora_jemalloc_tcache_enabled",
    "aurora_lab_mode",
    "aurora_load_from_s3_role",
    "aurora_mask_password_hashes_type",
    "aurora_ml_inference_timeout",
    "aurora_oom_response",
    "aurora_pq",
    "aurora_select_into_s3_role",
    "aurora_tmptable_enable_per_table_limit",
    "aurora_use_vector_instructions",
    "aws_default_bedrock_role",
    "aws_default_comprehend_role",
    "aws_default_lambda_role",
    "aws_default_logs_role",
    "aws_default_s3_role",
    "aws_default_sagemaker_role",
    "binlog_backup",
    "binlog_replication_globaldb",
    "character_set_client_handshake",
    "innodb_aurora_enable_auto_akp",
    "innodb_shared_buffer_pool_uses_huge_pages",
    "innodb_trx_commit_allow_data_loss",
    "server_audit_logs_upload",
    "skip_character_set_client_handshake",
};

struct UnenforcedVariable {
  std::string_view name;
  std::string_view reason;
};
constexpr std::string_view kFixedTls =
    "Sixfold always accepts TLSv1.2 and TLSv1.3 with the default ciphers of OpenSSL";
constexpr std::string_view kNoRevocation = "Sixfold reads no certificate revocation lists";
constexpr std::string_view kClusterEncryption =
    "StorageEncrypted determines the encryption of the whole cluster";
constexpr std::string_view kEndpointAccess = "the allow-lists of the endpoints determine access";
/// The variables that promise protection, but have no effect in Sixfold.
constexpr UnenforcedVariable kUnenforcedVariables[] = {
    {"innodb_redo_log_encrypt", kClusterEncryption},
    {"innodb_undo_log_encrypt", kClusterEncryption},
    {"offline_mode", kEndpointAccess},
    {"skip_networking", kEndpointAccess},
    {"ssl_cipher", kFixedTls},
    {"ssl_crl", kNoRevocation},
    {"ssl_crlpath", kNoRevocation},
    {"ssl_fips_mode", kFixedTls},
    {"table_encryption_privilege_check", kClusterEncryption},
    {"tls_ciphersuites", kFixedTls},
    {"tls_version", kFixedTls},
    {"validate_password.dictionary_file", "Sixfold does not compare passwords with a dictionary"},
};

constexpr char kPasswordSwitch[] = "sixfold_validate_password";
constexpr char kPasswordRulePrefix[] = "validate_password.";
/// The value of the tag for kPasswordSwitch if a rule has turned it on.
constexpr char kImpliedSwitch[] = "implied ON";

constexpr char kStoredParameterDescription[] =
    "Accepted for compatibility with Aurora; has no effect.";

bool IsParameterFormula(const std::string& value) {
  constexpr std::string_view kOperands[] = {"DBInstanceClassMemory", "DBInstanceVCPU",
                                            "AllocatedStorage", "TrueIfReplica"};
  return std::ranges::any_of(kOperands, [&value](std::string_view operand) {
    return value.find(operand) != value.npos && value.find_first_of("{(") != value.npos;
  });
}

bool IsOffValue(const std::string& value) {
  constexpr std::string_view kOffValues[] = {"", "0", "false", "no", "off"};
  return std::ranges::contains(kOffValues, absl::AsciiStrToLower(value));
}

void CheckProtectionIsGiven(const std::string& variable, const std::string& value) {
  for (const auto& [name, reason] : kUnenforcedVariables) {
    if (name != variable) continue;
    if (name == "tls_version" ? absl::StrContains(value, "TLSv1.2") : IsOffValue(value)) return;
    throw AwsError(kInvalidParameterValue,
                   "The parameter {} would not be enforced, because {}. Remove it.", name, reason);
  }
}

/// Translates the values of `validate-password`, which says how to load a plugin.
std::string VariableValueOf(const std::string& variable, const std::string& value) {
  return variable == kPasswordSwitch && absl::StartsWithIgnoreCase(value, "FORCE") ? "ON" : value;
}

/// Returns the member `key` of a group as it will be after `change`.
Json MemberAfterChange(const Json& group, const Json& change, const char* key) {
  Json member = group.at(key);
  member.merge_patch(change.value(key, Json::object()));
  return member;
}

std::string ParameterTagKey(const std::string& name) {
  return std::string(kParameterTagPrefix) + name;
}

}  // namespace

Json ParameterTags(const Json& group) {
  Json tags = Json::object();
  for (const auto& [key, value] : group.at("tags").items())
    if (key.starts_with(kParameterTagPrefix)) tags[key] = value;
  return tags;
}

std::string AuroraParameters::VariableOf(const std::string& name) const {
  const std::string plain = absl::StrReplaceAll(name, {{"-", "_"}});
  if (plain == "validate_password" || plain == "aurora_enable_validate_password_component")
    return kPasswordSwitch;
  const std::string renamed = absl::StrReplaceAll(
      plain,
      {{"slave", "replica"}, {"master", "source"}, {"validate_password_", kPasswordRulePrefix}});
  for (const std::string& candidate : {plain, renamed})
    if (engine_.contains(candidate)) return candidate;
  return name;
}

bool AuroraParameters::IsOnlyStored(const std::string& name) const {
  return !engine_.contains(VariableOf(name)) &&
         std::ranges::contains(kAuroraOnlyParameters, absl::StrReplaceAll(name, {{"-", "_"}}));
}

void AuroraParameters::Set(const Json& group, const std::string& name, const std::string& value,
                           const std::string& method, Json* change) const {
  const std::string variable = VariableOf(name);
  const bool is_variable = engine_.contains(variable);
  CheckProtectionIsGiven(variable, value);
  if (method == "immediate" && is_variable && engine_.at(variable).at("ApplyType") == "static")
    throw AwsError(kInvalidParameterCombination,
                   "Cannot use the immediate apply method for the static parameter {}.", name);
  Reset(group, name, change);
  // The role of an instance determines read_only, which is what these values ask for.
  const bool follows_role = name == "read_only" && (IsParameterFormula(value) || IsOffValue(value));
  const bool is_stored =
      IsOnlyStored(name) || follows_role || (is_variable && IsParameterFormula(value));
  if (is_stored || variable != name)
    (*change)["tags"][ParameterTagKey(name)] = method + " " + value;
  if (is_stored) {
    if (!is_variable && change->contains("parameters")) (*change)["parameters"].erase(variable);
    return;
  }
  (*change)["parameters"][variable] = VariableValueOf(variable, value);
  (*change)["apply_methods"][variable] = method;
}

void AuroraParameters::Reset(const Json& group, const std::string& name, Json* change) const {
  const std::string variable = VariableOf(name);
  const Json tags = ParameterTags(group);
  for (const auto& [key, value] : tags.items())
    if (VariableOf(key.substr(kParameterTagPrefix.size())) == variable)
      (*change)["tags"][key] = nullptr;
  // sixfoldd refuses an unknown name, which is probably misspelled.
  if (engine_.contains(variable) || !(IsOnlyStored(name) || tags.contains(ParameterTagKey(name))))
    (*change)["parameters"][variable] = nullptr;
}

void AuroraParameters::EnforcePasswordRules(const Json& group, Json* change) const {
  const Json parameters = MemberAfterChange(group, *change, "parameters");
  const std::string tag = ParameterTagKey(kPasswordSwitch);
  bool has_rule = false;
  for (const auto& [name, value] : parameters.items())
    has_rule |= name.starts_with(kPasswordRulePrefix);
  if (has_rule && !parameters.contains(kPasswordSwitch)) {
    (*change)["parameters"][kPasswordSwitch] = "ON";
    (*change)["tags"][tag] = kImpliedSwitch;
  } else if (!has_rule &&
             MemberAfterChange(group, *change, "tags").value(tag, "") == kImpliedSwitch) {
    Reset(group, kPasswordSwitch, change);
  }
}

void AuroraParameters::Describe(const Json& group, KeyedItems* items) const {
  const Json tags = ParameterTags(group);
  for (const auto& [key, tag] : tags.items()) {
    const std::string name = key.substr(kParameterTagPrefix.size()), variable = VariableOf(name);
    const std::string text = tag, value = text.substr(text.find(' ') + 1);
    const bool is_variable = engine_.contains(variable);
    Json item =
        is_variable
            ? items->at(variable)
            : Json{{"ApplyType", "dynamic"}, {"DataType", "string"}, {"IsModifiable", true}};
    // The native API may have set or reset the variable since. Its state then counts.
    if (!group.at("parameters").contains(variable)) {
      if (is_variable && !IsParameterFormula(value)) continue;
      item.update({{"ParameterValue", value},
                   {"Description", kStoredParameterDescription},
                   {"Source", "user"},
                   {"ApplyMethod", text.substr(0, text.find(' '))}});
    } else if (group.at("parameters").at(variable) == VariableValueOf(variable, value)) {
      item["ParameterValue"] = value;
      if (text == kImpliedSwitch) item["Source"] = "system";
    }
    item["ParameterName"] = name;
    if (is_variable) (*items)[variable] = engine_.at(variable);
    (*items)[name] = std::move(item);
  }
}

}  // namespace sixfold::rds
