// ClientCa is the certificate authority that signs the server certificates of all clusters on all
// hosts of a deployment. The store has its certificate and key, so each host issues its own
// certificates, also while the store or the other hosts are down.
//
// All methods run on the event loop's thread.
#pragma once

#include "core/base/clock.h"
#include "core/control/host/certificates/tls_directory.h"
#include "core/control/host/supervisor/callbacks.h"
#include "core/control/store/store_entry.h"
#include "core/control/store/store_replica.h"
#include "core/protocol/certificate.h"

namespace sixfold::control {

class ClientCa {
 public:
  /// Reads the CA in the deployment's `directory`, or generates one, in case the store has none.
  /// Blocks on the disk. `store` and `clock` must outlive the object.
  static StatusOr<std::unique_ptr<ClientCa>> Open(StoreReplica& store, const Clock& clock,
                                                  const TlsDirectory& directory);

  /// Stores this host's CA if the store has none. It belongs in the host's first change.
  void AddTo(StoreTransaction& transaction) const;
  /// Returns the CA, or null while it is unknown. The result is the same object until it changes.
  const std::shared_ptr<const protocol::Signer>& signer() const { return signer_; }

  /// Replaces the CA by one that is valid for ten years from now. Without `new_key`, clients can
  /// use the former certificate until that expires. `done` receives the outcome of the change.
  void Renew(bool new_key, StatusCallback done);

 private:
  ClientCa(StoreReplica& store, const Clock& clock, protocol::Signer own);
  void Load();

  StoreReplica& store_;
  const Clock& clock_;
  const protocol::Signer own_;
  std::shared_ptr<const protocol::Signer> signer_;
};

}  // namespace sixfold::control
