// Parses the statements that control replication from an external source.
#include "core/engine/sql/ast/replica.h"

#include <absl/strings/str_replace.h>

#include <algorithm>

#include "core/engine/sql/parse/grammar.h"

namespace sixfold::sql {
namespace {

// clang-format off
constexpr std::string_view kSourceOptionNames[] = {
    "ASSIGN_GTIDS_TO_ANONYMOUS_TRANSACTIONS", "GET_SOURCE_PUBLIC_KEY", "GTID_ONLY",
    "IGNORE_SERVER_IDS", "NETWORK_NAMESPACE", "PRIVILEGE_CHECKS_USER", "RELAY_LOG_FILE",
    "RELAY_LOG_POS", "REQUIRE_ROW_FORMAT", "REQUIRE_TABLE_PRIMARY_KEY_CHECK",
    "SOURCE_AUTO_POSITION", "SOURCE_BIND", "SOURCE_COMPRESSION_ALGORITHMS",
    "SOURCE_CONNECTION_AUTO_FAILOVER", "SOURCE_CONNECT_RETRY", "SOURCE_DELAY",
    "SOURCE_HEARTBEAT_PERIOD", "SOURCE_HOST", "SOURCE_LOG_FILE", "SOURCE_LOG_POS",
    "SOURCE_PASSWORD", "SOURCE_PORT", "SOURCE_PUBLIC_KEY_PATH", "SOURCE_RETRY_COUNT", "SOURCE_SSL",
    "SOURCE_SSL_CA", "SOURCE_SSL_CAPATH", "SOURCE_SSL_CERT", "SOURCE_SSL_CIPHER", "SOURCE_SSL_CRL",
    "SOURCE_SSL_CRLPATH", "SOURCE_SSL_KEY", "SOURCE_SSL_VERIFY_SERVER_CERT",
    "SOURCE_TLS_CIPHERSUITES", "SOURCE_TLS_VERSION", "SOURCE_USER", "SOURCE_ZSTD_COMPRESSION_LEVEL"};
constexpr std::string_view kFilterOptionNames[] = {
    "REPLICATE_DO_DB", "REPLICATE_DO_TABLE", "REPLICATE_IGNORE_DB", "REPLICATE_IGNORE_TABLE",
    "REPLICATE_REWRITE_DB", "REPLICATE_WILD_DO_TABLE", "REPLICATE_WILD_IGNORE_TABLE"};
constexpr std::string_view kUntilOptionNames[] = {
    "RELAY_LOG_FILE", "RELAY_LOG_POS", "SOURCE_LOG_FILE", "SOURCE_LOG_POS", "SQL_AFTER_GTIDS",
    "SQL_BEFORE_GTIDS"};
// clang-format on

bool IsOptionOf(ReplicaStatement::Action action, std::string_view name) {
  if (action == ReplicaStatement::Action::kChangeSource)
    return std::ranges::contains(kSourceOptionNames, name);
  if (action == ReplicaStatement::Action::kChangeFilter)
    return std::ranges::contains(kFilterOptionNames, name);
  return std::ranges::contains(kUntilOptionNames, name);
}

}  // namespace

Statement* Parser::ParseChangeReplication() {
  ReplicaStatement* change = New<ReplicaStatement>();
  Expect(K::kChange);
  change->action = ReplicaStatement::Action::kChangeSource;
  if (Is(K::kMaster)) {
    RequireSyntax("CHANGE MASTER");
    Advance();
    WarnReplaced("CHANGE MASTER", "CHANGE REPLICATION SOURCE");
    Expect(K::kTo);
  } else if (Accept(K::kReplication, K::kFilter)) {
    change->action = ReplicaStatement::Action::kChangeFilter;
  } else {
    Expect(K::kReplication);
    Expect(K::kSource, K::kTo);
  }
  ParseReplicaOptions(change);
  change->channel = ParseChannel();
  return Finish(change);
}

// Parses START, STOP or RESET, followed by REPLICA or SLAVE, and RESET MASTER, which MySQL 8.4
// calls RESET BINARY LOGS AND GTIDS.
Statement* Parser::ParseReplicaControl() {
  using Action = ReplicaStatement::Action;
  ReplicaStatement* control = New<ReplicaStatement>();
  control->action = Is(K::kStart) ? Action::kStart : Is(K::kStop) ? Action::kStop : Action::kReset;
  const std::string verb(Upper(AnyWord()));
  if (Is(K::kMaster)) RequireSyntax("RESET MASTER");
  if (Is(K::kSlave)) RequireSyntax(verb + " SLAVE");
  const bool has_new_name = Accept(K::kBinary);
  if (has_new_name) {
    Expect(K::kLogs, K::kAnd);
    if (Upper(AnyWord()) != "GTIDS") SyntaxError();
  }
  if (has_new_name || Accept(K::kMaster)) {
    control->action = Action::kResetMaster;
    return Is(K::kTo) ? Unsupported("RESET MASTER TO") : Finish(control);
  }
  if (Is(K::kSlave)) WarnReplaced(verb + " SLAVE", verb + " REPLICA");
  Advance();
  if (control->action == Action::kReset) {
    control->all = Accept(K::kAll);
  } else {
    ParseReplicaThreads(control);
  }
  if (control->action == Action::kStart) {
    if (Accept(K::kUntil)) ParseReplicaOptions(control);
    if (Is(K::kUser) || Is(K::kPassword)) return Unsupported("START REPLICA with credentials");
  }
  control->channel = ParseChannel();
  return Finish(control);
}

void Parser::ParseReplicaThreads(ReplicaStatement* control) {
  if (!Is(K::kIoThread) && !Is(K::kRelayThread) && !Is(K::kSqlThread)) return;
  control->io_thread = control->sql_thread = false;
  do {
    if (Accept(K::kSqlThread)) {
      control->sql_thread = true;
    } else {
      if (!Accept(K::kRelayThread)) Expect(K::kIoThread);
      control->io_thread = true;
    }
  } while (Accept(T::kComma));
}

void Parser::ParseReplicaOptions(ReplicaStatement* statement) {
  do {
    const uint32_t begin = token_.begin;
    if (Upper(lexer_.TextOf(token_)).contains("MASTER")) RequireSyntax("MASTER options");
    ReplicaOption option;
    option.name =
        arena_->Copy(absl::StrReplaceAll(std::string(Upper(AnyWord())), {{"MASTER", "SOURCE"}}));
    if (!IsOptionOf(statement->action, option.name)) SyntaxErrorAt(begin);
    Expect(T::kEqual);
    if (option.name.starts_with("REPLICATE_") || option.name == "IGNORE_SERVER_IDS") {
      ParseReplicaItems(&option);
    } else if (program_ != nullptr || Is(K::kOn)) {
      option.value = ParseSetValue();
    } else {
      if (Is(T::kParameter) || Is(T::kLeftParen)) SyntaxError();
      option.value = ParsePrimary();
    }
    Add(&statement->options, option);
  } while (Accept(T::kComma));
}

void Parser::ParseReplicaItems(ReplicaOption* option) {
  Expect(T::kLeftParen);
  if (Accept(T::kRightParen)) return;
  do {
    if (option->name == "IGNORE_SERVER_IDS") {
      Add(&option->items, arena_->Copy(std::to_string(UnsignedInteger())));
    } else if (option->name == "REPLICATE_REWRITE_DB") {
      Expect(T::kLeftParen);
      Add(&option->items, Identifier());
      Expect(T::kComma);
      Add(&option->items, Identifier());
      Expect(T::kRightParen);
    } else if (option->name.starts_with("REPLICATE_WILD_")) {
      Add(&option->items, String());
    } else if (option->name.ends_with("_TABLE")) {
      const std::string schema(Identifier());
      Expect(T::kDot);
      Add(&option->items, arena_->Copy(schema + "." + std::string(Identifier())));
    } else {
      Add(&option->items, Identifier());
    }
  } while (Accept(T::kComma));
  Expect(T::kRightParen);
}

std::string_view Parser::ParseChannel() {
  if (!Accept(K::kFor)) return {};
  Expect(K::kChannel);
  return IdentifierOrString();
}

}  // namespace sixfold::sql
