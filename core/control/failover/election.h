// Decides who the writer is, and keeps the topology record.
//
//   none -> promoting -> steady -> (death, hang, lost role) -> none
//                          steady -> demoting -> promoting          (planned failover; before it,
//                                                        transactions get time to end: still
//                                                        steady)
//
// A writer whose host does not apply the log hands over by a planned failover.
//
// Invariants
// 1. While there is no decided writer the published record names none (demote before promote).
// 2. A writer is named only after it answered `promote` with an epoch above the record's, or was
//    found to be the writer of such an epoch.
// 3. Nothing here protects data: two instances that both think they write are told apart by the
// epoch
//    at the copies. This only has to be quick and to settle.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/runtime/event_loop.h"
#include "core/config/cluster_config.h"
#include "core/control/hosts/cluster_store.h"
#include "core/control/supervisor/call.h"
#include "core/control/supervisor/instance.h"
#include "core/topology/topology.h"

namespace sixfold::control {

class StorageHealth;

class Election {
 public:
  using Reply = std::function<void(const Status&)>;

  Election(EventLoop& loop, const Clock& clock, const ClusterConfig& config, ClusterStore& store,
           const StorageHealth& storage, std::vector<Instance*> instances);

  /// Takes the last published record as the starting point.
  void Begin();
  /// The volume exists: promotions may start. Until then nobody is promoted.
  void AllowPromotion() { allowed_ = true; }
  /// Looks at everything again; called after every event and at every poll.
  void Tick();
  /// A planned change of the writer; `to` empty: the best reader. Transactions open now get
  /// `patience_ms` to end; everybody is served meanwhile. Answered once the new one writes.
  void Failover(const std::string& to, uint64_t patience_ms, Reply reply);
  /// A reader is ready to take over.
  bool HasSuccessor() { return Choose(topology().writer).has_value(); }
  /// Instances came or went. Only one that CanDoWithout() may go.
  void SetInstances(std::vector<Instance*> instances);
  bool CanDoWithout(const std::string& id) const { return steady() && id != topology().writer; }
  void Stop();

  /// The record in force here: as decided, or as another host decided it.
  const topology::Topology& topology() const { return leading_ ? topology_ : store_.record(); }
  bool steady() const {
    return leading_ ? phase_ == Phase::kSteady : !store_.record().writer.empty();
  }
  /// Explains why steady() is false.
  std::string WhyNoWriter() const;

 private:
  enum class Phase { kNone, kDemoting, kPromoting, kSteady };

  Instance* Find(const std::string& id);
  void TakeOver();
  void LetGo();
  void CheckWriter();
  void HandOverIfCutOff(const Instance& writer);
  bool WriterIsHeard() const;
  void CheckCandidate();
  void LoseWriter(std::string_view why);
  /// A ready instance that opened the volume with a higher epoch than the record's is the writer.
  bool AdoptNewerWriter();
  void AdoptOrPromote();
  std::optional<std::string> Choose(const std::string& except);
  bool MayChooseNow();
  void Promote(const std::string& id);
  void OnPromoted(const std::string& id, const StatusOr<std::string>& reply);
  void AskAgain(const std::string& id, const Status& why);
  void PromotionFailed(const std::string& id, const Status& why);
  void SetWriter(const std::string& id, Epoch epoch);
  void Demote(const std::string& old_writer);
  void OnDemoted(const std::string& old_writer, const std::string& target,
                 const StatusOr<std::string>& reply);
  void RestartBroken();
  void RefreshMembers();
  void Publish();
  void Answer(const Status& status);

  EventLoop& loop_;
  const Clock& clock_;
  const ClusterConfig& config_;
  ClusterStore& store_;
  const StorageHealth& storage_;
  std::vector<Instance*> instances_;
  bool leading_ = false;
  topology::Topology topology_;
  topology::Topology published_;
  uint64_t put_ms_ = 0;
  Phase phase_ = Phase::kNone;
  bool allowed_ = false;
  bool stopped_ = false;
  std::string candidate_;                     // being promoted
  bool asked_again_ = false;                  // its first answer did not come in time
  std::map<std::string, uint32_t> failures_;  // promotions that failed since the last success
  std::string last_failure_;                  // the most recent of them, in words
  uint64_t lost_ms_ = 0;                      // when the writer was lost
  uint64_t writer_since_ms_ = 0;              // when the writer became it; older views say nothing
  uint64_t writer_could_read_ms_ = 0;  // when it was last not known to be cut off from the log
  uint64_t first_ready_ms_ = 0;
  uint64_t not_before_ms_ = 0;  // the next promotion, after a failed one
  Call call_;
  EventLoop::Watch again_;
  Reply planned_;  // of a planned failover
  std::string planned_target_;
};

}  // namespace sixfold::control
