// Implements functions that report on the server: thread IDs, the role graph, password strength and
// the progress of replication.
#include <cmath>
#include <map>

#include "core/engine/exec/ddl/account/account_editor.h"
#include "core/engine/exec/ddl/account/password_strength.h"
#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/services/replication_progress.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

using catalog::AccountName;
using types::Value;

void BindThread(FunctionCall& call, BindContext&) { BindNullableInt(call, 21, true); }
void BindPosition(FunctionCall& call, BindContext&) { BindNullableInt(call, 21); }
void BindStrength(FunctionCall& call, BindContext&) { BindNullableInt(call, 10); }

void BindGraph(FunctionCall& call, BindContext&) {
  call.set_type({.id = types::TypeId::kLongText,
                 .length = UINT32_MAX,
                 .collation = &types::kUtf8mb3Collation});
}

/// Returns the connection ID, which serves as the thread ID, as in performance_schema.threads.
Value EvalCurrentThread(const FunctionCall&, EvalContext& context) {
  return Value::Uint(context.instance().connection_id().value());
}

Value EvalThread(const FunctionCall& call, EvalContext& context) {
  int64_t id;
  if (!IntArg(call, 0, context, &id) || id <= 0) return Value::Null();
  const auto connection = static_cast<uint64_t>(id);
  return context.session().IsConnected(ConnectionId(connection)) ? Value::Uint(connection)
                                                                 : Value::Null();
}

Value EvalStrength(const FunctionCall& call, EvalContext& context) {
  std::string_view password;
  if (!Utf8Arg(call, 0, context, &password)) return Value::Null();
  return Value::Int(PasswordStrength(context.session(), password));
}

std::string XmlText(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '&') {
      escaped += "&amp;";
    } else if (c == '<') {
      escaped += "&lt;";
    } else if (c == '>') {
      escaped += "&gt;";
    } else {
      escaped += c;
    }
  }
  return escaped;
}

/// Returns the role graph as GraphML. Accounts are nodes and role grants are edges. An edge's color
/// is 1 if the role was granted WITH ADMIN OPTION.
std::string GraphOf(const catalog::AccountSet& accounts) {
  std::map<AccountName, const catalog::Account*> by_name;
  for (const catalog::Account& account : accounts.accounts()) {
    by_name.emplace(AccountName(account.user, account.host), &account);
    for (const auto& [name, with_admin] : account.roles) {  // A built-in role may be unlisted.
      if (const auto* role = accounts.Find(name.first, name.second)) by_name.emplace(name, role);
    }
  }
  std::map<AccountName, size_t> numbers;
  std::string nodes, edges;
  for (const auto& [name, account] : by_name) {
    const size_t number = numbers.emplace(name, numbers.size()).first->second;
    nodes += fmt::format("    <node id=\"n{}\">\n      <data key=\"key1\">{}</data>\n    </node>\n",
                         number, XmlText(account->Quoted()));
  }
  size_t edge = 0;
  for (const auto& [name, account] : by_name) {
    for (const auto& [role, with_admin] : account->roles) {
      const auto target = numbers.find(role);
      if (target == numbers.end()) continue;
      edges += fmt::format(
          "    <edge id=\"e{}\" source=\"n{}\" target=\"n{}\">\n"
          "      <data key=\"key0\">{}</data>\n    </edge>\n",
          edge++, numbers.at(name), target->second, with_admin ? 1 : 0);
    }
  }
  return fmt::format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<graphml xmlns=\"http://graphml.graphdrawing.org/xmlns\" "
      "xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" "
      "xsi:schemaLocation=\"http://graphml.graphdrawing.org/xmlns "
      "http://graphml.graphdrawing.org/xmlns/1.0/graphml.xsd\">\n"
      "  <key id=\"key0\" for=\"edge\" attr.name=\"color\" attr.type=\"int\" />\n"
      "  <key id=\"key1\" for=\"node\" attr.name=\"name\" attr.type=\"string\" />\n"
      "  <graph id=\"G\" edgedefault=\"directed\" parse.nodeids=\"canonical\" "
      "parse.edgeids=\"canonical\" parse.order=\"nodesfirst\">\n"
      "{}{}  </graph>\n</graphml>\n",
      nodes, edges);
}

/// Evaluates ROLES_GRAPHML. The graph is empty for a user without the ROLE_ADMIN privilege.
Value EvalRolesGraph(const FunctionCall&, EvalContext& context) {
  if (!HasPrivilege(context.session(), "ROLE_ADMIN"))
    return TextResult(context, "<?xml version=\"1.0\" encoding=\"UTF-8\"?><graphml />");
  return TextResult(context, GraphOf(*context.instance().transaction().catalog().Accounts()));
}

/// Converts a timeout in seconds. The result is 0, which means no limit, only for 0.
uint64_t ReplicationTimeoutMs(double seconds) {
  return static_cast<uint64_t>(std::ceil(std::min(seconds, 1e9) * 1000));
}

Value EvalPositionWait(const FunctionCall& call, EvalContext& context) {
  std::string_view name;
  if (!Utf8Arg(call, 0, context, &name)) return Value::Null();
  const std::string file(name);
  double timeout = 0;
  if (call.args().size() > 2 && DoubleArg(call, 2, context, &timeout) && timeout < 0)
    throw MakeError(ErrorCode::kWrongArguments, "SOURCE_POS_WAIT.");
  int64_t offset = 0;
  plan::ReplicationProgress* replication = context.session().replication_progress();
  if (replication == nullptr || !IntArg(call, 1, context, &offset)) return Value::Null();
  const std::optional<int64_t> waited = replication->WaitForPosition(
      context.session(), file, std::max<int64_t>(offset, 0), ReplicationTimeoutMs(timeout));
  return waited ? Value::Int(*waited) : Value::Null();
}

Value EvalGtidWait(const FunctionCall& call, EvalContext& context) {
  std::string_view text;
  if (!Utf8Arg(call, 0, context, &text))
    throw MakeError(ErrorCode::kMalformedGtidSetSpecification, "NULL");
  const std::string gtids(text);
  double timeout = 0;
  if (call.args().size() > 1 && (!DoubleArg(call, 1, context, &timeout) || timeout < 0))
    throw MakeError(ErrorCode::kWrongArguments, "WAIT_FOR_EXECUTED_GTID_SET.");
  plan::ReplicationProgress* replication = context.session().replication_progress();
  if (replication == nullptr)
    throw MakeError(ErrorCode::kGtidModeOff, "use WAIT_FOR_EXECUTED_GTID_SET");
  const uint64_t timeout_ms = ReplicationTimeoutMs(timeout);
  return Value::Int(replication->WaitForGtids(context.session(), gtids, timeout_ms) ? 0 : 1);
}

constexpr FunctionDef kServerTable[] = {
    {"master_pos_wait", 2, 4, BindPosition, EvalPositionWait, false},
    {"ps_current_thread_id", 0, 0, BindThread, EvalCurrentThread, false},
    {"ps_thread_id", 1, 1, BindThread, EvalThread, false},
    {"roles_graphml", 0, 0, BindGraph, EvalRolesGraph, false},
    {"source_pos_wait", 2, 4, BindPosition, EvalPositionWait, false},
    {"validate_password_strength", 1, 1, BindStrength, EvalStrength, false},
    {"wait_for_executed_gtid_set", 1, 2, BindPosition, EvalGtidWait, false},
};

}  // namespace

FunctionTable ServerFunctions() { return kServerTable; }

}  // namespace sixfold::exec
