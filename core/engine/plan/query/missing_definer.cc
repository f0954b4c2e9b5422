#include "core/engine/plan/query/missing_definer.h"

#include "core/engine/catalog/accounts.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"

namespace sixfold::plan {

bool IsDumpedWithoutDefiner(const catalog::ViewDef* view, SessionContext& session) {
  if (view == nullptr || session.UnsignedVariable("foreign_key_checks") != 0 ||
      session.UnsignedVariable("unique_checks") != 0)
    return false;
  const size_t at = view->definer.rfind('@');
  const catalog::AccountSetPtr accounts = session.transaction().catalog().Accounts();
  return accounts->Find(view->definer.substr(0, at), view->definer.substr(at + 1)) == nullptr;
}

}  // namespace sixfold::plan
