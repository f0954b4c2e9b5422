// EventChannel delivers the events of one subscription, one at a time and in order.
//
// Most events are recorded by every host of a cluster. These shared events are delivered by the
// leader, and the others by the host that records them.
//
// 1. A host that is the leader when it sees a shared event delivers it, even if it is no longer the
//    leader by the time the destination accepts it.
// 2. The other hosts retain a shared event until a leader has had TakeoverWindowMs() to deliver it,
//    and deliver it if they become the leader by then. The events that cause a change of leader are
//    therefore not lost.
// 3. A host that knows of no leader for that long acts as one. An outage of etcd thus repeats
//    events instead of hiding them.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "core/control/monitoring/events/event_history.h"
#include "core/publisher/channel.h"

namespace sixfold::publisher {

/// Measures how long another host has had to deliver the shared events. It uses the monotonic
/// clock, because the times of the events may come from a wall clock that was wrong.
class TakeoverWindow {
 public:
  explicit TakeoverWindow(uint64_t window_ms) : window_ms_(window_ms) {}

  /// Returns `found`, or kThisHost if no leader has been found for the length of the window.
  Leader ActingLeader(Leader found, uint64_t now_ms);
  /// Records that `events`, which must be in order, exist at `now_ms`. Returns the time of the last
  /// event that can be left to the leader, or 0.
  int64_t Advance(const std::vector<control::Event>& events, Leader leader, uint64_t now_ms);

 private:
  struct Sighting {
    int64_t newest_event_us;
    uint64_t seen_ms;
  };
  const uint64_t window_ms_;
  std::deque<Sighting> sightings_;  // Another host has been the leader since the first of them.
  int64_t left_until_us_ = 0;
  std::optional<uint64_t> leaderless_since_ms_;
};

/// Returns those of `events`, which must be in order, that this host has yet to deliver. Advances
/// `cursor` past the shared events up to `left_until_us`, which are left to the leader.
std::vector<control::Event> SelectPendingEvents(const std::vector<control::Event>& events,
                                                Leader leader, int64_t left_until_us,
                                                Cursor& cursor);
/// Makes a new subscription skip `events`, which must be in order, if the last is dated after
/// `now_us`. A clock that was ahead leaves such dates, which do not tell whether an event is new.
void SkipPostdatedEvents(const std::vector<control::Event>& events, int64_t now_us, Cursor& cursor);
/// Advances `cursor` past an event.
void MarkEventHandled(const control::Event& event, Cursor& cursor);

/// Selects the events of a subscription, and sends them to its destination.
class EventSubscriber {
 public:
  virtual ~EventSubscriber() = default;

  /// Returns true if it follows all clusters of the deployment, not only that of the context.
  virtual bool follows_all_clusters() const = 0;
  virtual bool Selects(const control::Event& event) const = 0;
  /// Blocks until the destination has accepted the event. `id` is the same for each attempt.
  virtual Status Deliver(const ChannelContext& context, const control::Event& event,
                         const std::string& id) const = 0;
};

/// Returns the subscriber for an entry of `event_subscriptions`.
std::unique_ptr<EventSubscriber> ConfiguredSubscriber(EventSubscriptionConfig subscription);

class EventChannel final : public Channel {
 public:
  EventChannel(const ChannelContext& context, std::unique_ptr<EventSubscriber> subscriber)
      : context_(context),
        subscriber_(std::move(subscriber)),
        takeover_(TakeoverWindowMs(context.config)) {}

  Status Publish(Cursor& cursor, Round* round) override;

 private:
  struct History {
    std::vector<control::Event> events;
    std::vector<control::Event> discarded;  // See EventHistory::ListDiscarded().
  };

  StatusOr<History> ReadHistory(const Cursor& cursor) const;
  /// Reports a gap if events that this host should have delivered are gone, and advances `cursor`
  /// past them.
  void SkipLostEvents(const History& history, Leader leader, Cursor& cursor, Round* round) const;
  bool Selects(const control::Event& event) const { return subscriber_->Selects(event); }

  const ChannelContext& context_;
  const std::unique_ptr<EventSubscriber> subscriber_;
  TakeoverWindow takeover_;
};

}  // namespace sixfold::publisher
