#include "core/server/monitor/statement_variants.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/reference_system.h"
#include "core/engine/sql/ast/replica.h"
#include "core/engine/sql/ast/trigger.h"
#include "core/server/monitor/status_counters.h"

namespace sixfold::server {
namespace {

constexpr std::string_view kVariantNames[] = {
    "alter_event",
    "alter_function",
    "alter_tablespace",
    "alter_user_default_role",
    "analyze",
    "change_repl_filter",
    "change_replication_source",
    "checksum",
    "create_event",
    "create_function",
    "create_spatial_reference_system",
    "create_trigger",
    "create_udf",
    "drop_event",
    "drop_function",
    "drop_spatial_reference_system",
    "drop_trigger",
    "empty_query",
    "ha_close",
    "ha_open",
    "install_component",
    "optimize",
    "repair",
    "replica_start",
    "replica_stop",
    "reset",
    "resignal",
    "uninstall_component",
    "unlock_instance",
    "xa_commit",
    "xa_end",
    "xa_prepare",
    "xa_recover",
    "xa_rollback",
    "xa_start",
};
static_assert(CountedVariant(std::size(kVariantNames) - 1) < Counted::kCount);

// These arrays follow the order of the syntax tree's enums. An empty name means that the statement
// is counted by its kind.
constexpr std::string_view kMaintainVariants[] = {"analyze", "", "checksum", "optimize", "repair"};
constexpr std::string_view kHandlerVariants[] = {"ha_open", "ha_close", ""};
constexpr std::string_view kXaVariants[] = {"xa_start",  "xa_end",      "xa_prepare",
                                            "xa_commit", "xa_rollback", "xa_recover"};
constexpr std::string_view kCreateVariants[] = {"", "create_function", "create_trigger",
                                                "create_event", "create_udf"};
constexpr std::string_view kAlterVariants[] = {"", "alter_function", "", "alter_event", ""};
constexpr std::string_view kDropVariants[] = {"", "drop_function", "drop_trigger", "drop_event",
                                              "drop_function"};
constexpr std::string_view kReplicaVariants[] = {"change_replication_source",
                                                 "change_repl_filter",
                                                 "replica_start",
                                                 "replica_stop",
                                                 "reset",
                                                 "reset"};
constexpr std::string_view kSetVariants[] = {"", "install_component", "uninstall_component"};

template <typename Enum>
std::string_view VariantAt(std::span<const std::string_view> names, Enum value) {
  const auto index = static_cast<size_t>(value);
  CHECK_LT(index, names.size());
  return names[index];
}

std::string_view VariantName(const sql::Statement& tree) {
  using Kind = sql::Statement::Kind;
  switch (tree.kind) {
    case Kind::kMaintainTable:
      return VariantAt(kMaintainVariants, sql::As<sql::MaintainTableStatement>(tree).maintain);
    case Kind::kHandler:
      return VariantAt(kHandlerVariants, sql::As<sql::HandlerStatement>(tree).action);
    case Kind::kXa:
      return VariantAt(kXaVariants, sql::As<sql::XaStatement>(tree).command);
    case Kind::kCreateRoutine:
      return VariantAt(kCreateVariants, sql::As<sql::CreateRoutineStatement>(tree).routine);
    case Kind::kAlterRoutine:
      return VariantAt(kAlterVariants, sql::As<sql::AlterRoutineStatement>(tree).routine);
    case Kind::kDropRoutine:
      return VariantAt(kDropVariants, sql::As<sql::DropRoutineStatement>(tree).routine);
    case Kind::kSetVariables:
      return VariantAt(kSetVariants, sql::As<sql::SetVariablesStatement>(tree).written_as);
    case Kind::kReplica:
      return VariantAt(kReplicaVariants, sql::As<sql::ReplicaStatement>(tree).action);
    case Kind::kResetPersist:
      return "reset";
    case Kind::kCreateTrigger:
      return "create_trigger";
    case Kind::kTablespace:
      return "alter_tablespace";  // MySQL also counts CREATE and DROP here.
    case Kind::kSetDefaultRole:
      return "alter_user_default_role";
    case Kind::kEvent:
      return sql::As<sql::EventStatement>(tree).alter ? "alter_event" : "create_event";
    case Kind::kReferenceSystem:
      return sql::As<sql::ReferenceSystemStatement>(tree).drop ? "drop_spatial_reference_system"
                                                               : "create_spatial_reference_system";
    case Kind::kSignal:
      return sql::As<sql::SignalStatement>(tree).resignal ? "resignal" : "";
    case Kind::kLockInstance:
      return sql::As<sql::LockInstanceStatement>(tree).unlock ? "unlock_instance" : "";
    case Kind::kDo:  // A lone comment is parsed as DO without expressions.
      return sql::As<sql::DoStatement>(tree).expressions.empty() ? "empty_query" : "";
    default:
      return "";
  }
}

}  // namespace

std::span<const std::string_view> StatementVariantNames() { return kVariantNames; }

std::optional<size_t> StatementVariantOf(const sql::Statement& tree) {
  const std::string_view name = VariantName(tree);
  if (name.empty()) return std::nullopt;
  const auto* const found = std::ranges::find(kVariantNames, name);
  CHECK(found != std::end(kVariantNames), "{}", name);
  return static_cast<size_t>(found - kVariantNames);
}

}  // namespace sixfold::server
