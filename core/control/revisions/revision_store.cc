#include "core/control/revisions/revision_store.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/aws/encryption/aead.h"
#include "core/base/json_text.h"
#include "core/base/log.h"
#include "core/control/hosts/etcd_client.h"
#include "core/control/state/control_state.h"

namespace sixfold::control {
namespace {

constexpr std::string_view kRevisionKeyKey = "configuration/key";
constexpr int kRevisionEtcdAttempts = 6;
constexpr size_t kMaxOfferedKeys = 16;
constexpr uint64_t kKeyRequestTimeoutMs = 2'000;

}  // namespace

RevisionStore::RevisionStore(EventLoop& loop, const ClusterConfig& config, ControlState& state,
                             PeerHosts& peers)
    : config_(config),
      state_(state),
      key_poll_(loop, peers),
      key_(state.Get(kRevisionKeyKey).value_or(std::nullopt).value_or("")) {
  const auto load = [this](const std::string& text) {
    ASSIGN_OR_RETURN(sealed_, SealedRevision::Parse(text));
    readable_ = sealed_.revision == 0;
    TryToOpen();
    return OkStatus();
  };
  document_ = StoredDocument::Open(loop, config, state,
                                   {"configuration", "the revisions of the configuration", load});
}

Status RevisionStore::CheckReadable() const {
  if (readable_) return OkStatus();
  return Unavailable(
      "revision {} of the configuration cannot be decrypted, because no reachable host has its key",
      sealed_.revision);
}

void RevisionStore::TryToOpen() {
  std::deque<std::string> keys = offered_keys_;
  keys.push_front(key_);
  const auto key = std::ranges::find(keys, sealed_.key_id, RevisionKeyId);
  if (readable_ || key == keys.end() || key->size() != encryption::kKeyBytes) return;
  auto record = sealed_.Open(*key);
  if (!record.ok()) return;
  record_ = *std::move(record);
  readable_ = true;
  if (std::exchange(key_, *key) == *key) return;
  if (const Status stored = state_.Put(kRevisionKeyKey, key_); !stored.ok())
    log::Warning("cannot store the key of the configuration: {}", MessageOf(stored));
}

void RevisionStore::OfferKey(const std::string& key) {
  if (std::ranges::count(offered_keys_, key) == 0) offered_keys_.push_back(key);
  if (offered_keys_.size() > kMaxOfferedKeys) offered_keys_.pop_front();
  TryToOpen();
}

StatusOr<std::string> RevisionStore::ShareKey(const std::string& key_id) const {
  // A departed host keeps its connections until this host has applied its removal.
  const bool trusts_departed = std::ranges::any_of(
      sealed_.departed, [this](const std::string& host) { return config_.FindHost(host); });
  if (trusts_departed || RevisionKeyId(key_) != key_id) return Unavailable("the key is not here");
  return key_;
}

void RevisionStore::FetchKey(std::function<void()> done) {
  awaiting_key_.push_back(std::move(done));
  if (awaiting_key_.size() > 1) return;
  std::vector<std::string> hosts = config_.HostNames();
  std::erase(hosts, config_.this_host);
  const nlohmann::json request{{"cmd", "configuration_key"}, {"key_id", sealed_.key_id}};
  key_poll_.Start(
      hosts, FormatJson(request), kKeyRequestTimeoutMs, [this](const HostReplies& replies) {
        for (const auto& [host, reply] : replies)
          if (const auto key = DecodeBase64(reply.value_or("")); key.ok() && !key->empty())
            OfferKey(*key);
        for (const auto& callback : std::exchange(awaiting_key_, {})) callback();
      });
}

void RevisionStore::Attempt(const StoredDocument::Change& change, int attempts,
                            const StatusCallback& done) {
  document_->Update(change, [=, this](const Status& status) {
    absl::IsUnavailable(status) && attempts > 1 ? Attempt(change, attempts - 1, done)
                                                : done(status);
  });
}

void RevisionStore::Refresh(const StatusCallback& done) {
  Attempt([] { return std::optional<StoredDocument::Write>(); }, kRevisionEtcdAttempts,
          [this, done](const Status& read) {
            if (!read.ok() || readable_) return done(read);
            FetchKey([done] { done(OkStatus()); });
          });
}

void RevisionStore::Update(const Edit& edit, const std::string& key, const StatusCallback& done) {
  const auto sent = std::make_shared<std::set<std::string>>();
  const auto change = [=, this]() -> StatusOr<std::optional<StoredDocument::Write>> {
    if (sent->contains(sealed_.ciphertext)) return std::nullopt;  // Only etcd's reply was lost.
    if (key.empty()) RETURN_IF_ERROR(CheckReadable());
    if (key.empty() && record_.revision == 0)
      return FailedPrecondition("etcd has no configuration; run `sixfoldctl apply` first");
    RevisionRecord record = record_;
    RETURN_IF_ERROR(edit(record));
    if (!key.empty()) OfferKey(key);
    const SealedRevision sealed = SealedRevision::Of(record, key.empty() ? key_ : key);
    sent->insert(sealed.ciphertext);
    return StoredDocument::Write{sealed.Encode(), [this, sealed] {
                                   sealed_ = sealed;
                                   readable_ = false;
                                   TryToOpen();
                                 }};
  };
  Attempt(change, kRevisionEtcdAttempts, done);
}

}  // namespace sixfold::control
