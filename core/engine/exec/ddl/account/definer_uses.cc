#include "core/engine/exec/ddl/account/definer_uses.h"

#include <array>
#include <set>

#include "core/engine/catalog/versioned_privileges.h"
#include "core/engine/exec/ddl/account/account_editor.h"
#include "core/engine/exec/ddl/version_rules.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

// The kinds of objects that have a definer, in the order in which they are reported.
enum DefinedObjectKind : uint8_t { kEvent, kView, kRoutine, kTrigger, kDefinedObjectKinds };
constexpr std::array<std::string_view, kDefinedObjectKinds> kDefinedObjectNames = {
    "an event", "a view", "a stored routine", "a trigger"};

/// The definers (user@host) of all objects in the catalog, by kind of object.
class Definers {
 public:
  explicit Definers(txn::CatalogView& catalog) {
    for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
      for (const auto& event : catalog.ListEvents(schema->name)) Add(kEvent, event->definer);
      for (const auto& view : catalog.ListViews(schema->name)) Add(kView, view->definer);
      for (const auto& routine : catalog.ListRoutines(schema->name))
        Add(kRoutine, routine->definer);
      for (const auto& table : catalog.ListTables(schema->name)) {
        for (const catalog::TriggerDef& trigger : table->triggers) Add(kTrigger, trigger.definer);
      }
    }
  }
  bool Has(DefinedObjectKind kind, const std::string& account) const {
    return names_[kind].contains(account);
  }

 private:
  void Add(DefinedObjectKind kind, const std::string& definer) { names_[kind].insert(definer); }

  std::array<std::set<std::string>, kDefinedObjectKinds> names_;
};

}  // namespace

void CheckDefinerUses(SessionContext& session, std::string_view operation,
                      std::span<const sql::AccountName> accounts) {
  const Definers definers(session.transaction().catalog());
  for (const sql::AccountName& account : accounts) {
    const std::string name = fmt::format("{}@{}", account.user, account.host);
    const std::string quoted = fmt::format("'{}'@'{}'", account.user, account.host);
    for (uint8_t kind = 0; kind < kDefinedObjectKinds; ++kind) {
      if (!definers.Has(static_cast<DefinedObjectKind>(kind), name)) continue;
      if (!HasPrivilege(session, catalog::PrivilegeIn(EngineVersionOf(session),
                                                      "ALLOW_NONEXISTENT_DEFINER"))) {
        throw MakeError(ErrorCode::kCannotUserReferencedAsDefiner, operation, quoted,
                        kDefinedObjectNames[kind]);
      }
      session.diagnostics().Warn(ErrorCode::kUserReferencedAsDefiner, quoted,
                                 kDefinedObjectNames[kind]);
    }
  }
}

}  // namespace sixfold::exec
