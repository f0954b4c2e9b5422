// PeerRegions keeps this region informed about the others. It runs the gateway, and exchanges the
// records and the reports with each peer once a second, and at once after a change. A region passes
// on what it has learned, so two regions agree as long as some path connects them.
//
// All methods run on the event loop's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/control/fleet/gateway/gateway.h"
#include "core/control/fleet/global/global_catalog.h"
#include "core/control/fleet/global/member_reports.h"
#include "core/control/host/supervisor/call.h"

namespace sixfold::control {

class PeerRegions {
 public:
  struct Peer {
    /// The outcome of the last exchange; nothing until the first one has ended.
    std::optional<Status> outcome;
    uint64_t round_trip_us = 0;
    uint64_t next_exchange_ms = 0;
    Call exchange;
  };
  /// Carries out a request that another region has passed to Send().
  using Handler = std::function<void(const std::string& request, const StatusCallback& done)>;

  /// The references must outlive the object. `config` is the first cluster.
  PeerRegions(EventLoop& loop, const Clock& clock, const ClusterConfig& config,
              GlobalCatalog& catalog, MemberReports& reports)
      : loop_(loop), clock_(clock), config_(config), catalog_(catalog), reports_(reports) {}

  void set_handler(Handler handler) { handler_ = std::move(handler); }
  /// Opens the gateway, or replaces it if the section `region` has changed, and returns problem().
  Status OpenGateway();
  /// Starts the exchanges that are due.
  void Poll();
  /// Makes an exchange with every peer due.
  void Announce();
  /// Has another region carry out a request. When `done` receives OK, the catalog has its changes.
  /// After Unavailable or DeadlineExceeded, the request may or may not take effect.
  void Send(const std::string& region, const std::string& request, const StatusCallback& done);

  /// Returns the gateway, or null if it could not be opened.
  Gateway* gateway() const { return gateway_.get(); }
  /// Returns the reason why there is no gateway, or OK.
  const Status& problem() const { return problem_; }
  const std::map<std::string, Peer>& peers() const { return peers_; }
  /// Returns true once every peer has answered or failed to.
  bool has_asked_all() const;

 private:
  void Exchange(const std::string& region, Peer& peer);
  void Handle(const std::string& message, const Call::Done& answer);
  /// Returns everything that this region knows, together with an optional request.
  std::string EncodeMessage(const std::string& request = "") const;
  /// Merges the records and reports of a message, and returns its request.
  StatusOr<std::string> MergeMessage(const StatusOr<std::string>& message);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  GlobalCatalog& catalog_;
  MemberReports& reports_;
  Handler handler_;
  std::optional<RegionConfig> opened_;  // The settings of the last attempt to open the gateway.
  Status problem_;
  uint64_t next_attempt_ms_ = 0;
  std::unique_ptr<Gateway> gateway_;
  std::map<std::string, Peer> peers_;  // By the names of Gateway::peers().
  OpenCalls calls_;
};

}  // namespace sixfold::control
