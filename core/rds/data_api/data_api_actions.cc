#include "core/rds/data_api/data_api_actions.h"

#include <algorithm>

#include "core/rds/data_api/data_api_errors.h"
#include "core/rds/data_api/data_api_target.h"
#include "core/rds/data_api/open_transactions.h"
#include "core/rds/data_api/result_encoder.h"
#include "core/rds/data_api/timed_runner.h"

namespace sixfold::rds {
namespace {

constexpr uint64_t kCallTimeoutMs = 45'000;
constexpr size_t kMaxSqlCharacters = 65'536;
constexpr size_t kMaxTransactionIdBytes = 192;

using StatementWork = std::function<Json(DatabaseConnection& connection)>;

std::string SqlOfRequest(const Call& call) {
  std::string sql = call.parameters.RequiredText("sql");
  const size_t characters = std::ranges::count_if(sql, [](char c) { return (c & 0xc0) != 0x80; });
  if (characters > kMaxSqlCharacters)
    throw AwsError(kBadRequest, "The parameter sql has more than {} characters.",
                   kMaxSqlCharacters);
  return sql;
}

std::vector<NamedValues> ParameterSetsOfRequest(const Call& call) {
  if (!call.parameters.Has("parameterSets")) return {};
  const Json& lists = call.parameters.json().at("parameterSets");
  if (!lists.is_array()) throw AwsError(kBadRequest, "The parameter parameterSets must be a list.");
  std::vector<NamedValues> sets;
  for (const Json& list : lists) {
    const Parameters set(Json{{"parameterSets", list}});
    sets.push_back(ParseSqlParameters(set.StructureList("parameterSets")));
  }
  return sets;
}

DataApiTarget EnabledTarget(const Call& call) {
  DataApiTarget target = ResolveDataApiTarget(call);
  if (!target.enabled)
    throw AwsError(kHttpEndpointNotEnabled,
                   "HttpEndpoint is not enabled for resource {}. Enable it with "
                   "--enable-http-endpoint, or set data_api in the cluster's configuration.",
                   call.parameters.RequiredText("resourceArn"));
  return target;
}

/// With autocommit off, not even a statement that follows a COMMIT in a stored procedure commits.
void BeginDatabaseTransaction(DatabaseConnection& connection) {
  connection.Execute("SET autocommit = 0");
  connection.Execute("START TRANSACTION");
}

/// Runs one statement of a transaction. If it commits implicitly, a new transaction follows it.
UpdateResult ExecuteInTransaction(DatabaseConnection& connection, const SqlStatement& statement,
                                  ResultSink& sink) {
  const UpdateResult update = connection.Execute(statement, sink);
  if (!connection.in_transaction()) BeginDatabaseTransaction(connection);
  return update;
}

/// Runs a statement that must commit by itself. A transaction that it leaves open is rolled back
/// when the connection closes, so that is an error.
UpdateResult ExecuteAlone(DatabaseConnection& connection, const SqlStatement& statement,
                          ResultSink& sink) {
  const UpdateResult update = connection.Execute(statement, sink);
  if (connection.in_transaction())
    throw AwsError(kDatabaseError,
                   "The statement left a transaction open, and its uncommitted changes were rolled "
                   "back. Use BeginTransaction and CommitTransaction.");
  return update;
}

/// Ends the transaction if an error has rolled it back, so that a later commit cannot succeed.
Json RunLeased(OpenTransactions::Lease& lease, const StatementWork& work) {
  try {
    return work(*lease.connection());
  } catch (const AwsError& error) {
    if (lease.connection()->TransactionSurvived()) throw;
    lease.End();
    throw AwsError(error.code(), "{} (The transaction has ended.)", error.what());
  } catch (...) {
    lease.End();  // The state of the connection is unknown.
    throw;
  }
}

class DataApi {
 public:
  Json Execute(const Call& call) {
    const bool transaction = HasTransaction(call);
    return Run(call, [transaction, sql = SqlOfRequest(call),
                      values = ParseSqlParameters(call.parameters.StructureList("parameters")),
                      options = ParseResultOptions(call.parameters)](DatabaseConnection& database) {
      const SqlStatement statement = BindNamedValues(sql, values, database.backslash_escapes());
      ResultEncoder encoder(options);
      return encoder.Finish(transaction ? ExecuteInTransaction(database, statement, encoder)
                                        : ExecuteAlone(database, statement, encoder));
    });
  }

  /// A batch outside of a transaction is a transaction of its own.
  Json ExecuteBatch(const Call& call) {
    return Run(call, [own_transaction = !HasTransaction(call), sql = SqlOfRequest(call),
                      sets = ParameterSetsOfRequest(call)](DatabaseConnection& database) {
      const bool escapes = database.backslash_escapes();
      for (const NamedValues& set : sets) BindNamedValues(sql, set, escapes);  // Check all first.
      if (own_transaction) BeginDatabaseTransaction(database);
      Json results = Json::array();
      DiscardingSink discard;
      for (const NamedValues& set : sets) {
        const UpdateResult update =
            ExecuteInTransaction(database, BindNamedValues(sql, set, escapes), discard);
        results.push_back({{"generatedFields", GeneratedFields(update)}});
      }
      if (own_transaction) database.Execute("COMMIT");
      return Json{{"updateResults", std::move(results)}};
    });
  }

  Json Begin(const Call& call) {
    const uint64_t started_ms = clock_.MonotonicMillis();
    DataApiTarget target = EnabledTarget(call);
    const auto connection = std::make_shared<DatabaseConnection>(std::move(target.login));
    const auto begin = [connection] {
      BeginDatabaseTransaction(*connection);
      return Json();
    };
    runner_.Run({connection, begin, RemainingMs(started_ms)});
    return {{"transactionId", transactions_.Add(std::move(target.identity), connection)}};
  }

  Json Commit(const Call& call) {
    EndTransaction(call, EnabledTarget(call), "COMMIT");
    return {{"transactionStatus", "Transaction Committed"}};
  }

  /// A rollback releases locks, so it also works after the Data API has been disabled.
  Json Rollback(const Call& call) {
    EndTransaction(call, ResolveDataApiTarget(call), "ROLLBACK");
    return {{"transactionStatus", "Rollback Complete"}};
  }

 private:
  static bool HasTransaction(const Call& call) {
    return !call.parameters.Text("transactionId").value_or("").empty();
  }

  uint64_t RemainingMs(uint64_t started_ms) const {
    return kCallTimeoutMs - std::min(kCallTimeoutMs, clock_.MonotonicMillis() - started_ms);
  }

  std::shared_ptr<OpenTransactions::Lease> Acquire(const Call& call, const DataApiTarget& target) {
    const std::string id = call.parameters.RequiredText("transactionId");
    return transactions_.Acquire(id.substr(0, kMaxTransactionIdBytes), target.identity);
  }

  /// Runs `work` in the transaction of the request, or else on a new connection.
  Json Run(const Call& call, StatementWork work) {
    const uint64_t started_ms = clock_.MonotonicMillis();
    TimedRunner::Task task{.continue_after_timeout =
                               call.parameters.Bool("continueAfterTimeout").value_or(false)};
    DataApiTarget target = EnabledTarget(call);
    if (HasTransaction(call)) {
      auto lease = Acquire(call, target);
      task.connection = lease->connection();
      task.run = [lease = std::move(lease), work = std::move(work)] {
        return RunLeased(*lease, work);
      };
    } else {
      task.connection = std::make_shared<DatabaseConnection>(std::move(target.login));
      task.run = [connection = task.connection, work = std::move(work)] {
        return work(*connection);
      };
    }
    task.timeout_ms = RemainingMs(started_ms);
    return runner_.Run(std::move(task));
  }

  void EndTransaction(const Call& call, const DataApiTarget& target, const char* statement) {
    const auto lease = Acquire(call, target);
    lease->End();
    const auto end = [connection = lease->connection(), statement] {
      connection->Execute(statement);
      return Json();
    };
    runner_.Run({lease->connection(), end, kCallTimeoutMs});
  }

  SystemClock clock_;
  OpenTransactions transactions_{clock_};
  TimedRunner runner_;  // Its tasks hold leases, so it is destroyed first.
};

}  // namespace

void AddDataApiActions(ActionTable& table) {
  const auto api = std::make_shared<DataApi>();
  // Every role may call these actions. The key's db_users decides which secrets it can use.
  const auto action = [&api](std::string_view name, std::string_view path,
                             Json (DataApi::*run)(const Call&),
                             std::vector<std::string_view> parameters) {
    parameters.insert(parameters.end(), {"resourceArn", "secretArn"});
    return Action{name, ApiRole::kViewer, std::move(parameters), std::bind_front(run, api), path};
  };
  table.Add(
      Service::kDataApi,
      {action("ExecuteStatement", "/Execute", &DataApi::Execute,
              {"sql", "database", "schema", "parameters", "transactionId", "formatRecordsAs",
               "includeResultMetadata", "resultSetOptions", "continueAfterTimeout"}),
       action("BatchExecuteStatement", "/BatchExecute", &DataApi::ExecuteBatch,
              {"sql", "database", "schema", "parameterSets", "transactionId"}),
       action("BeginTransaction", "/BeginTransaction", &DataApi::Begin, {"database", "schema"}),
       action("CommitTransaction", "/CommitTransaction", &DataApi::Commit, {"transactionId"}),
       action("RollbackTransaction", "/RollbackTransaction", &DataApi::Rollback,
              {"transactionId"})});
}

}  // namespace sixfold::rds
