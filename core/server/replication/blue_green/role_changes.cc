#include "core/server/replication/blue_green/role_changes.h"

#include "core/cluster/topology/listeners.h"
#include "core/engine/catalog/event_schedule.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/commit_and_wait.h"
#include "core/engine/txn/outbox/outbox.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/txn/xa/prepared_transactions.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/protocol/password.h"
#include "core/server/auth/accounts.h"
#include "core/server/instance.h"
#include "core/server/server.h"

namespace sixfold::server {
namespace {

constexpr char kStandbyUser[] = "sixfold_blue_green";
constexpr char kStandbyHost[] = "localhost";  // The standby connects to a Unix socket.
constexpr uint64_t kStandbyAccountLockTimeoutMs = 2'000;
constexpr size_t kDiscardedCallsPerCommit = 1'000;

void RequireRoleChangeCommitted(txn::CommitResult result) {
  if (result != txn::CommitResult::kOk)
    throw MakeError(ErrorCode::kErrorDuringCommit, 0, "the volume has not confirmed the commit");
}

}  // namespace

replication::SourceSettings SourceOfStandby(const messages::BlueGreenRoles& roles, bool uses_tls) {
  ClusterConfig production;
  production.data_dir = roles.production.directory;
  replication::SourceSettings source;
  source.host = roles.production.storage_id;
  source.production_socket = topology::InternalEndpoint(production).listen.unix_path;
  source.user = kStandbyUser;
  source.password = roles.password;
  source.auto_position = source.connect_retry_s = 1;
  source.retry_count = 0;
  source.ssl = uses_tls;
  return source;
}

bool HasReplicationAccount(Server& server) {
  return server.accounts().Current()->Find(kStandbyUser, kStandbyHost) != nullptr;
}

void SetReplicationAccount(Server& server, const std::string& password) {
  catalog::Account account{.user = kStandbyUser, .host = kStandbyHost};
  account.authentication_string =
      protocol::HashPassword(account.plugin, password, &server.random());
  account.password_lifetime_days = 0;
  account.global.Add(catalog::Privilege::kReplicationSlave);
  account.dynamic = {"CONNECTION_ADMIN"};  // Replication continues if max_connections is reached.
  txn::TransactionOptions options;
  options.metadata_wait_timeout_ms = kStandbyAccountLockTimeoutMs;
  const auto transaction = server.instance().transactions()->Begin(options);
  transaction->BeginStatement();
  txn::CatalogWriter& catalog = transaction->catalog_writer();
  catalog.LockTable("mysql", "user");
  password.empty() ? catalog.DropAccount(account) : catalog.PutAccount(account);
  transaction->EndStatement();
  RequireRoleChangeCommitted(txn::CommitAndWaitFor(*transaction));
}

void DiscardUnfinishedWork(txn::TransactionManager& transactions) {
  for (const txn::Xid& xid : transactions.prepared().List())
    if (const auto result = transactions.prepared().Decide(xid, /*commit=*/false))
      RequireRoleChangeCommitted(*result);
  txn::Outbox& outbox = transactions.outbox();
  for (const std::string& queue : outbox.ListQueues()) {
    for (uint64_t from = 0;;) {
      const auto calls =
          outbox.Read(queue, from, kDiscardedCallsPerCommit, txn::Outbox::Payloads::kOmit);
      if (calls.empty()) break;
      outbox.RemoveSent(calls);
      from = calls.back().sequence + 1;
    }
  }
}

void SkipDueEvents(txn::Transaction& transaction, int64_t now_us) {
  txn::CatalogView& catalog = transaction.catalog();
  for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
    for (const catalog::EventPtr& event : catalog.ListEvents(schema->name)) {
      int64_t due_us = catalog::ResumeTime(*event, catalog.EventRun(*event), now_us);
      int64_t last_due_us = 0;
      for (; due_us > last_due_us && due_us <= now_us;
           due_us = catalog::NextScheduledTime(*event, due_us))
        last_due_us = due_us;
      if (last_due_us != 0) transaction.catalog_writer().RecordEventRun(*event, last_due_us);
    }
  }
}

}  // namespace sixfold::server
