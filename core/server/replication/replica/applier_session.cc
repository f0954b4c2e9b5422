#include "core/server/replication/replica/applier_session.h"

#include "core/engine/catalog/versioned_privileges.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/server/auth/accounts.h"
#include "core/server/connection_registry.h"
#include "core/server/instance.h"
#include "core/server/server.h"
#include "core/server/variables/variable_ids.h"

namespace sixfold::server {
namespace {

constexpr std::string_view kApplierUser = "system user";

}  // namespace

ApplierSession::ApplierSession(Server& server)
    : session_(server, server.connections().NewConnectionId(), ClientAddress::Parse("localhost")),
      runner_(server, session_, reply_) {
  auto account = std::make_unique<BoundAccount>();
  account->account = catalog::MasterAccount(kApplierUser, /*plugin=*/"", "");
  for (const EngineVersion version : kEngineVersions)
    account->account.dynamic.merge(catalog::DynamicPrivilegesIn(version));
  account->account.dynamic_with_grant = account->account.dynamic;
  account->exists = account->internal = true;
  session_.security().set_user(std::string(kApplierUser));
  session_.security().set_bound_account(std::move(account));
  session_.SetAccount(fmt::format("{}@", kApplierUser));
  // The source has decided the order of all changes, so gap locks would protect nothing.
  SetVariable("transaction_isolation",
              {.integer = static_cast<int>(txn::Isolation::kReadCommitted)});
  // These settings could refuse or alter a statement that the source has executed.
  for (const char* name : {"transaction_read_only", "sql_safe_updates", "sql_require_primary_key",
                           "sql_generate_invisible_primary_key", "max_execution_time"}) {
    SetVariable(name, {});
  }
  SetVariable("autocommit", {.integer = 1});
  SetVariable("pseudo_replica_mode", {.integer = 1});
  session_.activity().SetCommand("Connect", "", false);
  server.connections().RegisterEvent(session_);
}

ApplierSession::~ApplierSession() {
  Rollback();
  session_.server().connections().UnregisterEvent(session_);
}

void ApplierSession::BeginStatement(std::string_view text, int64_t time_us) {
  session_.statement().SetFixedTime(time_us);
  session_.BeginStatement(text, /*keep_diagnostics=*/false);
  session_.statement().set_changes_refused(false);
}

void ApplierSession::SetVariable(std::string_view name, const VariableValue& value) {
  const VariableIndex index = vars::Resolve(name);
  if (session_.settings().Variable(index) != value) session_.settings().ApplyVariable(index, value);
}

catalog::TablePtr ApplierSession::FindTable(const sql::TableName& name) {
  const std::string_view schema = name.schema.empty() ? session_.current_schema() : name.schema;
  return session_.server()
      .instance()
      .transactions()
      ->catalog()
      .Table(schema, name.table)
      .definition;
}

void ApplierSession::SetInvoker(std::string_view user, std::string_view host) {
  session_.security().set_account_name(
      fmt::format("{}@{}", user.empty() ? kApplierUser : user, host));
}

void ApplierSession::BeginSourceTransaction(const binlog::Origin& origin) {
  session_.binlog().origin = origin;
  origin_is_logged_ = false;
}

txn::Transaction& ApplierSession::TransactionForChanges() {
  txn::Transaction& transaction = session_.OpenTransaction(/*explicitly=*/true);
  if (!std::exchange(origin_is_logged_, true))
    transaction.StartBinlogTransaction(*session_.binlog().origin);
  return transaction;
}

void ApplierSession::ConsumeGtid() { session_.binlog().origin->gtid.reset(); }

void ApplierSession::EndSourceTransaction() {
  if (session_.binlog().origin->gtid) TransactionForChanges();
  session_.binlog().origin.reset();
}

void ApplierSession::Commit() {
  runner_.committer().CommitAndWait();
  runner_.committer().ReleaseDdlLock();
}

void ApplierSession::Rollback() {
  session_.transaction_state().Rollback();
  runner_.committer().ReleaseDdlLock();
}

}  // namespace sixfold::server
