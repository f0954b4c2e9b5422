// Fetches durable log from storage daemons, and decides which daemon to ask.
//
// Rules:
// 1. A read goes to the current daemon, or to the next usable one in circular order.
// 2. The reader stays with a daemon that supplies log. It leaves one that fails, refuses, has
//    recycled the log, disconnects or does not reply in time.
// 3. It also leaves a daemon that has nothing new, which may be cut off from the writer. A daemon
//    that is followed reports its contact with the writer, and is left only if it has none or if it
//    repeatedly lacks log that it knows to be durable.
// 4. A reply counts only if it comes from the daemon that was asked, and the request has neither
//    timed out nor been canceled.
//
// The caller verifies the batches. Must be used only on the thread of the event loop.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "storage/stream/peer_links.h"

namespace sixfold::storage {

/// Daemons are identified by their index in PeerLinks::peers().
struct LogReaderOptions {
  size_t first_daemon = 0;
  /// If not 0, the reader returns to `first_daemon` this long after it last left a connected
  /// daemon.
  uint64_t return_after_ms = 0;
  /// The time that one daemon has to reply.
  uint64_t timeout_ms = 0;
  /// The timeout doubles with each consecutive timeout, at most this many times.
  size_t timeout_doublings = 0;
  /// A daemon that did not reply is asked last for this long.
  uint64_t avoid_ms = 0;
  /// If true, a read fails only after it has failed at every usable daemon.
  bool tries_all = false;
  /// If true, requests are FollowLog instead of Fetch: the daemon waits briefly for new log, and
  /// chooses the size of the reply.
  bool follows = false;
  /// If set, restricts the connected daemons that may be asked.
  std::function<bool(const PeerLinks::Peer&)> is_usable;
  /// If set, runs before each request. A fetch makes the daemon retain log without a size limit,
  /// unless the connection has carried a pin, which this function can send.
  std::function<void(size_t daemon)> before_request;
};

/// The result of a read, from the last daemon that was asked.
struct LogReply {
  bool answered = false;  // If false, only `result` and `recycled` are meaningful.
  FetchResult result = FetchResult::kFailed;
  std::string batches;  // Whole batches without padding. It is empty if there are no newer ones.
  Lsn vdl;              // The highest durable LSN that the daemon knows.
  Lsn log_start;        // See FetchReply. It is not set when following.
  Epoch epoch;          // See FollowLogReply. It is set only when following.
  bool has_writer = false;  // See FollowLogReply. It is set only when following.
  size_t daemon = 0;
  size_t recycled = 0;  // The number of daemons that replied kRecycled to this read.
};

class LogReader final : private PeerLinks::Client {
 public:
  using Done = std::function<void(LogReply)>;

  /// The references must outlive the reader, which must live as long as replies can arrive. The
  /// caller keeps `links` connected.
  LogReader(PeerLinks& links, const Clock& clock, LogReaderOptions options);
  LogReader(const LogReader&) = delete;
  LogReader& operator=(const LogReader&) = delete;

  /// Fetches at most about `max_bytes` of the batches at or after `from`. Calls `done` once, never
  /// from within this call, unless the read is canceled. Several reads may be in progress, except
  /// when following.
  void Read(Lsn from, Done done, uint64_t max_bytes = Fetch().max_bytes);
  /// Handles the reads that have timed out, lost their connection or found no daemon. Call it
  /// periodically.
  void Tick();
  /// Abandons all reads without calling their callbacks.
  void Cancel() { requests_.clear(); }
  bool busy() const { return !requests_.empty(); }

  /// Makes `daemon` the current daemon.
  void Prefer(size_t daemon) { current_ = daemon; }
  /// Makes the one after `daemon` the current daemon, for example because its log was invalid.
  void Leave(size_t daemon);
  /// Returns the next connected daemon for a request of another kind, and moves past it. Returns
  /// null if there is none.
  PeerLinks::Peer* TakeTurn() { return links_.Next(&current_); }

 private:
  struct Request {
    Lsn from;
    uint64_t max_bytes = 0;
    Done done;
    std::deque<size_t> untried;
    PeerLinks::Peer* peer = nullptr;  // Null if no daemon was usable.
    size_t daemon = 0;
    uint64_t deadline_ms = 0;  // It is 0 if no reply can arrive.
    size_t recycled = 0;
  };

  bool OnReply(PeerLinks::Peer& peer, MessageType type, uint64_t tag,
               std::string_view body) override;
  void OnDisconnect(PeerLinks::Peer& peer) override;

  std::deque<size_t> DaemonsInOrder() const;
  /// Assigns the next usable daemon to the request. Returns false if none remains.
  bool ChooseDaemon(Request& request);
  void Send(Request request);
  void Expire(Request request);
  /// Applies rules 2 and 3 to the reply to a read at `from`.
  void StayOrLeave(const LogReply& reply, Lsn from);
  void RetryOrFinish(Request request, LogReply reply);

  PeerLinks& links_;
  const Clock& clock_;
  const LogReaderOptions options_;
  std::map<uint64_t, Request> requests_;  // By tag.
  size_t current_;                        // It is taken modulo the number of daemons.
  std::vector<uint64_t> avoid_until_ms_;  // By daemon.
  uint64_t return_at_ms_ = 0;
  size_t timeouts_ = 0;         // Consecutive requests without a reply.
  size_t lagging_replies_ = 0;  // Consecutive replies without log although there is more.
};

}  // namespace sixfold::storage
