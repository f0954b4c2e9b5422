// ForwardedSession is the writer's end of write forwarding. It takes the place of the MySQL
// commands on a Connection from a reader, and runs the reader's statements as the client's account.
//
// The reader has authenticated the client, so the writer asks for no password. A ForwardedSession
// must therefore be created only for the private socket, or after mutual TLS has shown that the
// peer is a host of the cluster.
//
// One thread at a time uses an object.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "core/server/dispatch/statement_runner.h"
#include "core/server/replication/forwarding/forwarded_reply_writer.h"
#include "core/server/session/plan_cache.h"
#include "core/server/session/prepared_statements.h"

namespace sixfold::server {

class ForwardedSession {
 public:
  using Outcome = StatementRunner::Outcome;

  /// Directs the replies of `runner` to the reader. Both arguments must outlive this object.
  ForwardedSession(StatementRunner& runner, Channel& channel);
  ~ForwardedSession();

  /// Executes the request in `payload`, and writes its reply to the channel.
  Outcome Run(std::string_view payload);
  /// Returns true once the session has an account.
  bool is_open() const { return is_open_; }
  /// Returns true if the session holds something for a peer, and must not be closed for idleness.
  bool is_kept_for_peer() const;

 private:
  /// Throws SqlError to refuse the request.
  Outcome Dispatch(forwarding::MessageType type, std::string_view body);
  void Open(forwarding::OpenRequest request);
  void RunUserLockRequest(const plan::UserLockRequest& request);
  /// Returns the ID by which the peer's clients know the session `owner` of this instance.
  int64_t ConnectionIdForPeer(ConnectionId owner) const;
  /// Asks the peer for the next part of its client's file, for LOAD DATA LOCAL.
  std::string ReadPeerFile(std::string_view name, bool first);
  void Interrupt(const forwarding::InterruptRequest& request);
  /// Gives the session the state and the transaction of the reader's session.
  void Synchronize(const forwarding::ForwardedStatement& statement);
  Outcome RunStatement(const forwarding::ForwardedStatement& statement);
  Outcome RunText();
  Outcome RunPrepared(const forwarding::ForwardedStatement& statement);
  Prepared& FindOrPrepare(uint64_t sql_mode);
  Outcome RunRequest(const StatementRequest& request);

  StatementRunner& runner_;
  Server& server_;
  Session& session_;
  Channel& channel_;
  forwarding::ForwardedReplyWriter reply_;
  PlanCache plans_;
  /// The prepared statements, by their database, SQL mode, collation and text.
  std::map<std::string, std::unique_ptr<Prepared>> prepared_;
  std::string text_;  // The text of the running statement.
  bool is_open_ = false;
  ForwardingOrigin origin_;
};

}  // namespace sixfold::server
