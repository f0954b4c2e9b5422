// EventChannel delivers the events of one subscription, one at a time and in order.
//
// Most events are recorded by every host of a cluster. These shared events are delivered by the
// leader, and the others by the host that records them.
//
// 1. A host that is the leader when it sees a shared event delivers it, even if it is no longer the
//    leader by the time the destination accepts it.
// 2. The other hosts retain a shared event for 30 seconds, and deliver it if they become the leader
//    by then. The events that cause a change of leader are therefore not lost.
#pragma once

#include <vector>

#include "core/control/events/event.h"
#include "core/publisher/channel.h"

namespace sixfold::publisher {

/// Returns those of `events`, which must be in order, that this host has yet to deliver. Advances
/// `cursor` past the shared events that are left to the leader. `now_us` is the current Unix time.
std::vector<control::Event> SelectPendingEvents(const std::vector<control::Event>& events,
                                                bool leader, int64_t now_us, Cursor& cursor);
/// Makes a new subscription skip `events`, which must be in order, if the last is dated after
/// `now_us`. A clock that was ahead leaves such dates, which do not tell whether an event is new.
void SkipPostdatedEvents(const std::vector<control::Event>& events, int64_t now_us, Cursor& cursor);
/// Advances `cursor` past an event.
void MarkEventHandled(const control::Event& event, Cursor& cursor);

class EventChannel final : public Channel {
 public:
  EventChannel(const ChannelContext& context, EventSubscriptionConfig subscription)
      : context_(context), subscription_(std::move(subscription)) {}

  Status Publish(Cursor& cursor, Round* round) override;

 private:
  struct History {
    std::vector<control::Event> events;
    std::vector<control::Event> discarded;  // See EventHistory::ListDiscarded().
  };

  StatusOr<History> ReadHistory(const Cursor& cursor) const;
  /// Reports a gap if events that this host should have delivered are gone, and advances `cursor`
  /// past them.
  void SkipLostEvents(const History& history, bool leader, Cursor& cursor, Round* round) const;
  bool Selects(const control::Event& event) const;
  Status Deliver(const control::Event& event) const;

  const ChannelContext& context_;
  const EventSubscriptionConfig subscription_;
};

}  // namespace sixfold::publisher
