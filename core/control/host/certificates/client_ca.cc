#include "core/control/host/certificates/client_ca.h"

#include "core/base/log.h"

namespace sixfold::control {
namespace {

using protocol::PrivateKey;
using protocol::Signer;

constexpr char kClientCaKey[] = "client_ca";

std::string EncodeClientCa(const Signer& ca) { return ca.certificate.ToPem() + ca.key.ToPem(); }

StatusOr<Signer> GenerateClientCa(int64_t now_s) {
  ASSIGN_OR_RETURN(const PrivateKey key, PrivateKey::GenerateEc());
  return MakeClientCa(key, now_s);
}

/// Returns a generation that is higher for an older CA. If a blank host is the first to reach a
/// store that was lost, the other hosts then put back the CA that the clients trust.
uint64_t FirstGenerationOf(const Signer& ca) {
  constexpr int64_t kAfterAllCertificatesS = int64_t{1} << 40;
  return static_cast<uint64_t>(kAfterAllCertificatesS - ca.certificate.valid_from_s());
}

}  // namespace

StatusOr<std::unique_ptr<ClientCa>> ClientCa::Open(StoreReplica& store, const Clock& clock,
                                                   const TlsDirectory& directory) {
  const int64_t now_s = clock.WallMicros() / 1'000'000;
  StatusOr<Signer> own = directory.ReadCa(now_s);
  if (absl::IsNotFound(own.status())) own = GenerateClientCa(now_s);
  RETURN_IF_ERROR(own.status());
  return std::unique_ptr<ClientCa>(new ClientCa(store, clock, *std::move(own)));
}

ClientCa::ClientCa(StoreReplica& store, const Clock& clock, Signer own)
    : store_(store), clock_(clock), own_(std::move(own)) {
  store_.Watch(kClientCaKey, [this] { Load(); });
  Load();
}

void ClientCa::Load() {
  const StoreEntry* const entry = store_.Find(kClientCaKey);
  if (entry == nullptr) return;
  const auto certificates = protocol::Certificate::ParseAll(entry->value);
  const auto key = PrivateKey::Parse(entry->value);
  if (certificates.empty() || !key.ok())
    return log::Error("the client CA in the store is corrupt; run `sixfoldctl certificate renew`");
  signer_ = std::make_shared<Signer>(Signer{certificates[0], *key});
}

void ClientCa::AddTo(StoreTransaction& transaction) const {
  if (store_.Find(kClientCaKey) == nullptr)
    transaction.Put(kClientCaKey, EncodeClientCa(own_), FirstGenerationOf(own_));
}

void ClientCa::Renew(bool new_key, StatusCallback done) {
  const auto replace = [this, new_key](StoreTransaction& transaction) -> Status {
    const int64_t now_s = clock_.WallMicros() / 1'000'000;
    const PrivateKey& key = signer_ != nullptr ? signer_->key : own_.key;
    ASSIGN_OR_RETURN(const Signer ca, new_key ? GenerateClientCa(now_s) : MakeClientCa(key, now_s));
    transaction.Put(kClientCaKey, EncodeClientCa(ca));
    return OkStatus();
  };
  store_.Update(replace, std::move(done));
}

}  // namespace sixfold::control
