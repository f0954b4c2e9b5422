#include "core/control/store/deployment_keys.h"

#include <algorithm>
#include <sstream>

#include "core/aws/encryption/aead.h"
#include "core/aws/signature/signature_v4.h"
#include "core/control/host/peers/etcd_client.h"

namespace sixfold::control {
namespace {

constexpr size_t kDeploymentKeyIdDigits = 16;

std::string DeploymentKeyId(const std::string& bytes) {
  return signature::Sha256Hex(bytes).substr(0, kDeploymentKeyIdDigits);
}

}  // namespace

DeploymentKeys::DeploymentKeys(const std::string& text, Save save, Random& random)
    : keys_(Parse(text)), save_(std::move(save)), random_(random) {}

const std::string* DeploymentKeys::Find(const std::string& id) const {
  const auto found = keys_.find(id);
  return found == keys_.end() ? nullptr : &found->second.bytes;
}

StatusOr<std::string> DeploymentKeys::ChooseForWriting(const std::string& in_use) {
  if (keys_.empty()) RETURN_IF_ERROR(BeginRound(0));
  const auto rank = [&in_use](const Keys::value_type& key) {
    return std::pair(key.second.round, key.first == in_use);
  };
  return std::ranges::max_element(keys_, {}, rank)->first;
}

uint64_t DeploymentKeys::latest_round() const {
  uint64_t latest = 0;
  for (const auto& [id, key] : keys_) latest = std::max(latest, key.round);
  return latest;
}

Status DeploymentKeys::BeginRound(uint64_t round) {
  std::string bytes(encryption::kKeyBytes, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random_.Next64());
  return Add({{DeploymentKeyId(bytes), {round, bytes}}});
}

Status DeploymentKeys::Add(Keys added) {
  Keys all = keys_;
  all.merge(added);
  if (all.size() == keys_.size()) return OkStatus();
  RETURN_IF_ERROR(save_(Format(all)));
  keys_ = std::move(all);
  return OkStatus();
}

DeploymentKeys::Keys DeploymentKeys::Parse(const std::string& text) {
  Keys keys;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    Key key;
    std::string encoded;
    std::istringstream(line) >> key.round >> encoded;
    key.bytes = DecodeBase64(encoded).value_or("");
    if (key.bytes.size() == encryption::kKeyBytes) keys[DeploymentKeyId(key.bytes)] = key;
  }
  return keys;
}

std::string DeploymentKeys::Format(const Keys& keys) {
  std::string text;
  for (const auto& [id, key] : keys)
    text += fmt::format("{} {}\n", key.round, EncodeBase64(key.bytes));
  return text;
}

}  // namespace sixfold::control
