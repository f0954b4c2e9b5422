#include "core/control/revisions/revision_record.h"

#include <nlohmann/json.hpp>

#include "core/aws/encryption/aead.h"
#include "core/aws/signature/signature_v4.h"
#include "core/base/json_text.h"
#include "core/control/hosts/etcd_client.h"

namespace sixfold::control {
namespace {

constexpr size_t kRevisionKeyIdDigits = 16;

std::string AssociatedDataOf(uint64_t revision) {
  return fmt::format("sixfold configuration {}", revision);
}

}  // namespace

std::string EncodeRevision(const RevisionRecord& record) {
  auto invitations = nlohmann::json::object();
  for (const auto& [host, invitation] : record.invitations)
    invitations[host] = {{"secret_sha256", invitation.secret_sha256},
                         {"expires_s", invitation.expires_s}};
  // The sections are in base64 because a file need not be valid UTF-8.
  return FormatJson(nlohmann::json{{"revision", record.revision},
                                   {"section", EncodeBase64(record.section)},
                                   {"author", record.author},
                                   {"origin", EncodeBase64(record.origin)},
                                   {"removed_s", record.removed_s},
                                   {"departed", record.departed},
                                   {"invitations", invitations}});
}

StatusOr<RevisionRecord> ParseRevision(const std::string& text) try {
  const auto json = ParseJsonText(text);
  RevisionRecord record{.revision = json.at("revision"), .author = json.at("author")};
  ASSIGN_OR_RETURN(record.section, DecodeBase64(json.at("section").get<std::string>()));
  ASSIGN_OR_RETURN(record.origin, DecodeBase64(json.at("origin").get<std::string>()));
  json.at("removed_s").get_to(record.removed_s);
  json.at("departed").get_to(record.departed);
  for (const auto& [host, entry] : json.at("invitations").items())
    record.invitations[host] = {entry.at("secret_sha256"), entry.at("expires_s")};
  return record;
} catch (const nlohmann::json::exception& error) {
  return Corrupt("a revision of the configuration is malformed (error {})", error.id);
}

SealedRevision SealedRevision::Of(const RevisionRecord& record, const std::string& key) {
  return {record.revision, record.departed, RevisionKeyId(key),
          encryption::Seal(key, EncodeRevision(record), AssociatedDataOf(record.revision))};
}

StatusOr<SealedRevision> SealedRevision::Parse(const std::string& text) try {
  const auto json = ParseJsonText(text);
  SealedRevision sealed{json.value("revision", uint64_t{0}),
                        json.value("departed", std::set<std::string>()), json.value("key_id", "")};
  ASSIGN_OR_RETURN(sealed.ciphertext, DecodeBase64(json.value("ciphertext", "")));
  return sealed;
} catch (const nlohmann::json::exception& error) {
  return Corrupt("the configuration in etcd is malformed: {}", error.what());
}

std::string SealedRevision::Encode() const {
  return FormatJson(nlohmann::json{{"revision", revision},
                                   {"departed", departed},
                                   {"key_id", key_id},
                                   {"ciphertext", EncodeBase64(ciphertext)}});
}

StatusOr<RevisionRecord> SealedRevision::Open(const std::string& key) const {
  ASSIGN_OR_RETURN(const std::string text,
                   encryption::Unseal(key, ciphertext, AssociatedDataOf(revision)));
  return ParseRevision(text);
}

std::string RevisionKeyId(const std::string& key) {
  return signature::Sha256Hex(key).substr(0, kRevisionKeyIdDigits);
}

}  // namespace sixfold::control
