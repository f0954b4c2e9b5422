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

constexpr char kStoredParameterDescription[] =
    "Accepted for compatibility with Aurora; has no effect.";

bool IsParameterFormula(const std::string& value) {
  constexpr std::string_view kOperands[] = {"DBInstanceClassMemory", "DBInstanceVCPU",
                                            "AllocatedStorage", "TrueIfReplica"};
  return std::ranges::any_of(kOperands, [&value](std::string_view operand) {
    return value.find(operand) != value.npos && value.find_first_of("{(") != value.npos;
  });
}

/// The server always accepts TLS 1.2 and 1.3, with the default ciphers of OpenSSL.
void CheckProtectionIsGiven(const std::string& variable, const std::string& value) {
  const bool restricts_ciphers = variable == "ssl_cipher" || variable == "tls_ciphersuites";
  if ((restricts_ciphers && !value.empty()) ||
      (variable == "tls_version" && !absl::StrContains(value, "TLSv1.2")))
    throw AwsError(kInvalidParameterValue,
                   "The parameter {} would not be enforced, because Sixfold always accepts TLSv1.2 "
                   "and TLSv1.3 with the default ciphers of OpenSSL. Remove it.",
                   variable);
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
  const std::string renamed =
      absl::StrReplaceAll(plain, {{"slave", "replica"}, {"master", "source"}});
  for (const std::string& candidate : {plain, renamed})
    if (engine_.contains(candidate)) return candidate;
  return name;
}

bool AuroraParameters::IsOnlyStored(const std::string& name) const {
  return !engine_.contains(VariableOf(name)) &&
         std::ranges::count(kAuroraOnlyParameters, absl::StrReplaceAll(name, {{"-", "_"}})) != 0;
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
  const bool is_stored =
      IsOnlyStored(name) || (IsParameterFormula(value) && (is_variable || name == "read_only"));
  if (is_stored || variable != name)
    (*change)["tags"][ParameterTagKey(name)] = method + " " + value;
  if (is_stored) {
    if (!is_variable && change->contains("parameters")) (*change)["parameters"].erase(variable);
    return;
  }
  (*change)["parameters"][variable] = value;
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
    }
    item["ParameterName"] = name;
    if (is_variable) (*items)[variable] = engine_.at(variable);
    (*items)[name] = std::move(item);
  }
}

}  // namespace sixfold::rds
