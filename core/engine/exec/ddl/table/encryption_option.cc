#include "core/engine/exec/ddl/table/encryption_option.h"

#include "core/base/arena.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/ddl/table/stored_options.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/names.h"

namespace sixfold::exec {
namespace {

bool IsEncryptionVariableOn(SessionContext& session, std::string_view name) {
  Arena arena;
  types::DataType type;
  return session.SystemVariable(name, plan::VariableScope::kDefault, &type, &arena).int_value() !=
         0;
}

bool DatabaseEncryptsByDefault(SessionContext& session, const catalog::TableDef& table) {
  const catalog::SchemaPtr schema = session.transaction().catalog().FindSchema(table.schema);
  return schema != nullptr && schema->encrypted;
}

}  // namespace

bool CheckEncryptionOption(SessionContext& session, std::string_view written) {
  if (EqualNames(written, "N")) return false;
  if (!EqualNames(written, "Y")) throw MakeError(ErrorCode::kInvalidEncryptionOption);
  if (!IsEncryptionVariableOn(session, "sixfold_storage_encrypted"))
    throw SqlError(
        ErrorCode::kCannotFindKeyInKeyring, "HY000",
        "Can't find master key: this cluster is not encrypted at rest. Specify ENCRYPTION='N', or "
        "restore its backup into a cluster whose configuration has the section `encryption`.");
  return true;
}

bool DatabaseDefaultEncryption(SessionContext& session, std::string_view written) {
  if (written.empty()) return IsEncryptionVariableOn(session, "default_table_encryption");
  const bool encrypted = EqualNames(written, "Y");
  if (encrypted || EqualNames(written, "N")) return encrypted;
  throw MakeError(ErrorCode::kWrongValue, "argument (should be Y or N)", written);
}

void SetTableEncryption(SessionContext& session, std::string_view written,
                        catalog::TableDef* table) {
  const bool encrypted = CheckEncryptionOption(session, written);
  // As in MySQL, 'N' is shown only where it differs from the database's default.
  const bool shown = encrypted || DatabaseEncryptsByDefault(session, *table);
  StoreEncryptionOption(!shown ? "" : encrypted ? "Y" : "N", &table->create_options);
}

void InheritTableEncryption(SessionContext& session, catalog::TableDef* table) {
  if (table->temporary || table->engine != "InnoDB" ||
      table->create_options.contains(kEncryptionOptionName))
    return;
  if (DatabaseEncryptsByDefault(session, *table)) SetTableEncryption(session, "Y", table);
}

}  // namespace sixfold::exec
