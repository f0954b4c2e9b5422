// CertificateIssuer redeems the tokens of joining hosts, if this host has the CA's key.
//
// Invariants
// 1. A certificate leaves this host only after its invitation has been deleted in etcd, so a token
//    works at most once, even with several issuers.
// 2. The port for joining is open only while an invitation is valid.
//
// All methods run on the event loop's thread.
#pragma once

#include <memory>

#include "core/base/clock.h"
#include "core/base/runtime/blocking_calls.h"
#include "core/control/host/enrollment/join_server.h"
#include "core/control/store/spec/host_record.h"
#include "core/control/store/spec/spec_catalog.h"

namespace sixfold::control {

class EventHistory;

class CertificateIssuer {
 public:
  /// The arguments must outlive the object.
  CertificateIssuer(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
                    const SpecCatalog& specs, EventHistory& events)
      : loop_(loop), clock_(clock), config_(config), specs_(specs), events_(events), calls_(loop) {}

  /// Opens or closes the port.
  void Poll();

 private:
  void Answer(const JoinRequest& request, const ResultCallback<JoinReply>& reply);
  /// Deletes the invitation, and then sends `result`.
  void Redeem(const JoinRequest& request, const JoinReply& result,
              const ResultCallback<JoinReply>& reply);
  Status CheckInvitation(const HostRecord& record, const JoinRequest& request) const;
  /// Returns the reply to JoinStep::kDescribe.
  StatusOr<JoinReply> Describe() const;
  int64_t NowSeconds() const { return clock_.WallMicros() / 1'000'000; }

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  const SpecCatalog& specs_;
  EventHistory& events_;
  BlockingCalls calls_;
  std::unique_ptr<JoinServer> server_;
  Status problem_;  // It has been logged.
};

}  // namespace sixfold::control
