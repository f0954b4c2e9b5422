// CertificateRenewal extends this host's certificate 90 days before it expires, provided that this
// host or a reachable one has the CA's key. Only the file `tls.cert` changes, atomically. All
// processes, including etcd, use it for their next connections.
//
// All methods run on the event loop's thread.
#pragma once

#include <string>

#include "core/base/clock.h"
#include "core/base/net/tls_identity.h"
#include "core/base/runtime/blocking_calls.h"
#include "core/base/runtime/event_loop.h"
#include "core/base/status.h"
#include "core/control/host/peers/peer_hosts.h"

namespace sixfold::control {

/// Renews the certificate if that is due and this host has the CA's key. Returns the certificate if
/// another host has to extend it, and an empty string otherwise. Blocks on the disk.
StatusOr<std::string> RenewWithOwnCaKey(const TlsFiles& files, int64_t now_s);

class CertificateRenewal {
 public:
  /// The references must outlive the object. `peers` are those of the deployment.
  CertificateRenewal(EventLoop& loop, const Clock& clock, TlsFiles files, PeerHosts& peers);
  CertificateRenewal(const CertificateRenewal&) = delete;

 private:
  void Poll();
  void AskIssuer(const std::string& certificate);
  void Finish(const Status& outcome);
  int64_t NowSeconds() const { return clock_.WallMicros() / 1'000'000; }

  const Clock& clock_;
  const TlsFiles files_;
  PeerHosts& peers_;
  BlockingCalls disk_;
  size_t attempts_ = 0;
  Status problem_;  // It has been logged.
  EventLoop::Watch timer_;
};

}  // namespace sixfold::control
