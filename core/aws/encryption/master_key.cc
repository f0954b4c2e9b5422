#include "core/aws/encryption/master_key.h"

#include <absl/strings/ascii.h>
#include <absl/strings/escaping.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/aws/cloud/aws_client.h"
#include "core/aws/encryption/key_file.h"
#include "core/aws/signature/signature_v4.h"
#include "core/base/check.h"
#include "core/base/json_text.h"

namespace sixfold::encryption {
namespace {

using KeyJson = nlohmann::json;

constexpr int64_t kKeyServiceTimeoutMs = 10'000;
constexpr size_t kMaxKeyResponseBytes = 64 << 10;

cloud::CallLimits KeyServiceLimits() {
  return {.timeout_ms = kKeyServiceTimeoutMs, .max_response_bytes = kMaxKeyResponseBytes};
}

/// Gives an error of a key service one of the two codes of the MasterKey interface.
Status KeyServiceFailure(const Status& status, std::string_view verb, std::string_view key) {
  const StatusCode code =
      absl::IsUnavailable(status) ? StatusCode::kUnavailable : StatusCode::kFailedPrecondition;
  return MakeStatus(code, "cannot {} a data key with the master key {}: {}", verb, key,
                    MessageOf(status));
}

/// Returns the printable string at a JSON pointer of an untrusted response.
StatusOr<std::string> ResponseText(const std::string& body, const char* pointer) {
  try {
    std::string text = ParseJsonText(body).at(KeyJson::json_pointer(pointer));
    if (!text.empty() && std::ranges::all_of(text, absl::ascii_isgraph)) return text;
  } catch (const KeyJson::exception&) {
    // The exception's message may quote key material.
  }
  return Unavailable("the response of the key service has no valid {}", pointer + 1);
}

StatusOr<std::string> ResponseBytes(const std::string& body, const char* pointer) {
  ASSIGN_OR_RETURN(const std::string text, ResponseText(body, pointer));
  std::string bytes;
  if (absl::Base64Unescape(text, &bytes)) return bytes;
  return Unavailable("the response of the key service has no valid {}", pointer + 1);
}

Status OtherProvider(const WrappedKey& wrapped, std::string_view configured) {
  return FailedPrecondition(
      "this data is protected by the master key {}, but the configuration names {}. Configure the "
      "key that protects it",
      wrapped.master_key_id, configured);
}

class KmsMasterKey final : public MasterKey {
 public:
  KmsMasterKey(std::string key, const AwsConfig& aws) : key_(std::move(key)), client_(aws) {}

  StatusOr<WrappedKey> Wrap(std::string_view data_key, std::string_view purpose) override {
    ASSIGN_OR_RETURN(
        const std::string body,
        Call("TrentService.Encrypt", "wrap", "kms:" + key_, purpose,
             {{"KeyId", key_}, {"Plaintext", absl::Base64Escape(std::string(data_key))}}));
    ASSIGN_OR_RETURN(const std::string arn, ResponseText(body, "/KeyId"));
    ASSIGN_OR_RETURN(const std::string ciphertext, ResponseText(body, "/CiphertextBlob"));
    return WrappedKey{"kms:" + arn, ciphertext};
  }

  StatusOr<std::string> Unwrap(const WrappedKey& wrapped, std::string_view purpose) override {
    if (!wrapped.master_key_id.starts_with("kms:")) return OtherProvider(wrapped, "kms:" + key_);
    ASSIGN_OR_RETURN(const std::string body,
                     Call("TrentService.Decrypt", "unwrap", wrapped.master_key_id, purpose,
                          {{"CiphertextBlob", wrapped.ciphertext}}));
    return ResponseBytes(body, "/Plaintext");
  }

 private:
  StatusOr<std::string> Call(std::string_view target, std::string_view verb, std::string_view id,
                             std::string_view purpose, KeyJson request) {
    request["EncryptionContext"]["sixfold:purpose"] = purpose;
    auto body = client_.CallJson(cloud::AwsService::kKms, target, FormatJsonLossy(request),
                                 KeyServiceLimits());
    if (!body.ok()) return KeyServiceFailure(body.status(), verb, id);
    return body;
  }

  const std::string key_;
  cloud::AwsClient client_;
};

/// Vault ignores `associated_data` for some types of keys, so the purpose is a prefix of the
/// plaintext instead.
class VaultMasterKey final : public MasterKey {
 public:
  explicit VaultMasterKey(EncryptionConfig config) : config_(std::move(config)) {}

  StatusOr<WrappedKey> Wrap(std::string_view data_key, std::string_view purpose) override {
    const std::string id = "vault:" + config_.vault_key;
    const std::string plaintext = fmt::format("{}\n{}", purpose, data_key);
    const auto body =
        Post("encrypt", config_.vault_key, {{"plaintext", absl::Base64Escape(plaintext)}});
    if (!body.ok()) return KeyServiceFailure(body.status(), "wrap", id);
    ASSIGN_OR_RETURN(const std::string ciphertext, ResponseText(*body, "/data/ciphertext"));
    return WrappedKey{id, ciphertext};
  }

  StatusOr<std::string> Unwrap(const WrappedKey& wrapped, std::string_view purpose) override {
    constexpr std::string_view kPrefix = "vault:";
    const std::string& id = wrapped.master_key_id;
    if (!id.starts_with(kPrefix)) return OtherProvider(wrapped, "vault:" + config_.vault_key);
    const auto body =
        Post("decrypt", id.substr(kPrefix.size()), {{"ciphertext", wrapped.ciphertext}});
    if (!body.ok()) return KeyServiceFailure(body.status(), "unwrap", id);
    ASSIGN_OR_RETURN(const std::string plaintext, ResponseBytes(*body, "/data/plaintext"));
    if (!plaintext.starts_with(fmt::format("{}\n", purpose)))
      return FailedPrecondition("the master key {} wrapped this key for another purpose", id);
    return plaintext.substr(purpose.size() + 1);
  }

 private:
  /// Reads the token for each call, because an agent may renew it.
  StatusOr<std::string> Token() const {
    std::string token;
    if (config_.vault_token_file.empty()) {
      token = cloud::ProcessEnvironment("VAULT_TOKEN");
    } else {
      std::ifstream(config_.vault_token_file) >> token;
    }
    if (!token.empty() && std::ranges::all_of(token, absl::ascii_isgraph)) return token;
    return FailedPrecondition(
        "there is no valid Vault token in {}. Set encryption.vault_token_file to a readable file "
        "that contains one",
        config_.vault_token_file.empty() ? "VAULT_TOKEN" : config_.vault_token_file);
  }

  StatusOr<std::string> Post(std::string_view action, const std::string& key,
                             const KeyJson& request) {
    std::string address = config_.vault_address;
    if (address.empty()) address = cloud::ProcessEnvironment("VAULT_ADDR");
    while (address.ends_with('/')) address.pop_back();
    if (address.empty())
      return FailedPrecondition("the address of Vault is unknown. Set encryption.vault_address");
    ASSIGN_OR_RETURN(const std::string token, Token());
    const std::string url =
        fmt::format("{}/v1/{}/{}/{}", address, signature::PercentEncode(config_.vault_mount, true),
                    action, signature::PercentEncode(key, /*keep_slashes=*/false));
    auto response = client_.PostJson(url, FormatJsonLossy(request), {{"x-vault-token", token}},
                                     KeyServiceLimits());
    if (!response.ok()) return WithContext(response.status(), "Vault");
    return std::move(response->body);
  }

  const EncryptionConfig config_;
  cloud::AwsClient client_{AwsConfig()};
};

}  // namespace

StatusOr<std::unique_ptr<MasterKey>> OpenMasterKey(const EncryptionConfig& config,
                                                   const AwsConfig& aws) {
  CHECK(config.enabled());
  if (!config.key_file.empty()) return OpenKeyFile(config.key_file);
  if (!config.kms_key.empty()) return std::make_unique<KmsMasterKey>(config.kms_key, aws);
  return std::make_unique<VaultMasterKey>(config);
}

}  // namespace sixfold::encryption
