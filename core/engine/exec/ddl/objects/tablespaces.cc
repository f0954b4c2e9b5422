// Implements CREATE, ALTER and DROP [UNDO] TABLESPACE, and rejects LOGFILE GROUP statements.
#include "core/engine/exec/ddl/objects/tablespaces.h"

#include "core/engine/catalog/storage_engines.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/exec/ddl/table/encryption_option.h"
#include "core/engine/exec/ddl/table/stored_options.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/tablespace.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::exec {
namespace {

using catalog::TablespaceDef;
using sql::TablespaceAction;

constexpr uint64_t kPageBytes = 16384;
constexpr std::string_view kSystem = "innodb_system", kTemporary = "innodb_temporary",
                           kOwnFile = "innodb_file_per_table", kDictionary = "mysql";

[[noreturn]] void Fail(ErrorCode code, std::string text) {
  throw SqlError(code, LookUpError(code).sqlstate, std::move(text));
}

std::string_view ObjectKindName(sql::TablespaceKind object_kind) {
  constexpr std::string_view kNames[] = {"TABLESPACE", "UNDO TABLESPACE", "LOGFILE GROUP"};
  return kNames[static_cast<size_t>(object_kind)];
}

/// Returns the name of the statement, for example "CREATE TABLESPACE".
std::string CommandOf(const sql::TablespaceStatement& tree) {
  const std::string_view verb = tree.action == TablespaceAction::kCreate ? "CREATE"
                                : tree.action == TablespaceAction::kDrop ? "DROP"
                                                                         : "ALTER";
  return fmt::format("{} {}", verb, ObjectKindName(tree.object_kind));
}

void CheckEngine(const sql::TablespaceStatement& tree) {
  if (!tree.options.engine) return;
  const catalog::StorageEngine* engine = catalog::FindStorageEngine(*tree.options.engine);
  // Tables accept some engines that SHOW ENGINES does not list, such as NDB. Tablespaces do not.
  if (engine == nullptr || engine->comment.empty())
    throw MakeError(ErrorCode::kUnknownStorageEngine, *tree.options.engine);
  if (engine->name != "InnoDB")
    throw MakeError(ErrorCode::kIllegalHaCreateOption, engine->in_table, CommandOf(tree));
}

void RefuseReserved(std::string_view name) {
  constexpr std::string_view kPrefix = "innodb_";
  if (name == kSystem || name == kTemporary || name == kOwnFile || name == kDictionary) {
    Fail(ErrorCode::kWrongTablespaceName,
         fmt::format("InnoDB: `{}` is a reserved tablespace name.", name));
  }
  if (name.starts_with(kPrefix)) {
    Fail(ErrorCode::kWrongTablespaceName,
         fmt::format("InnoDB: Tablespace names starting with `{}` are reserved.", kPrefix));
  }
}

void CheckNewName(txn::CatalogView& catalog, std::string_view name) {
  constexpr size_t kNameMax = 64;
  if (name.size() > kNameMax) throw MakeError(ErrorCode::kTooLongIdent, name);
  if (name.empty()) throw MakeError(ErrorCode::kWrongTablespaceName, name);
  if (name.contains('/')) {
    Fail(ErrorCode::kWrongTablespaceName, "InnoDB: A general tablespace name cannot contain '/'.");
  }
  RefuseReserved(name);
  if (catalog.FindTablespace(name) != nullptr) throw MakeError(ErrorCode::kTablespaceExists, name);
}

/// Validates and returns the name of the data file. No file is created, but the name must be
/// unique, as in MySQL.
std::string FileOf(txn::CatalogView& catalog, const sql::TablespaceStatement& tree) {
  if (!tree.file) return fmt::format("{}.ibd", tree.name);
  std::string_view file = *tree.file;
  if (file.starts_with("./")) file.remove_prefix(2);
  const std::string_view ending =
      tree.object_kind == sql::TablespaceKind::kUndoTablespace ? ".ibu" : ".ibd";
  if (file.size() <= ending.size())
    Fail(ErrorCode::kWrongFileName, "The ADD DATAFILE filepath does not have a proper filename.");
  if (!file.ends_with(ending)) {
    Fail(ErrorCode::kWrongFileName,
         fmt::format("The ADD DATAFILE filepath must end with '{}'.", ending));
  }
  if (file.contains('/'))
    Fail(ErrorCode::kWrongFileName, "The directory does not exist or is incorrect.");
  for (const catalog::TablespacePtr& other : catalog.ListTablespaces()) {
    if (other->file == file) throw MakeError(ErrorCode::kTablespaceDupFilename, tree.name);
  }
  return std::string(file);
}

void ApplyOptions(SessionContext& session, const sql::TablespaceOptions& options,
                  TablespaceDef* tablespace) {
  constexpr uint64_t kMebibyte = 1 << 20, kStep = 4, kMax = 4096;
  if (options.autoextend_size) {
    const uint64_t size = *options.autoextend_size;
    if (size != 0 && (size < kStep * kMebibyte || size > kMax * kMebibyte))
      throw MakeError(ErrorCode::kInnodbAutoextendSizeOutOfRange, kStep, kMax);
    if (size % (kStep * kMebibyte) != 0)
      throw MakeError(ErrorCode::kInnodbInvalidAutoextendSizeValue, kStep);
    tablespace->autoextend_size = size;
  }
  if (options.file_block_size) {
    const uint64_t size = *options.file_block_size;
    const bool is_page = size == 0 || (size >= 1024 && size <= kPageBytes && !(size & (size - 1)));
    if (!is_page) {
      Fail(ErrorCode::kIllegalHaCreateOption,
           fmt::format("InnoDB does not support FILE_BLOCK_SIZE={}", size));
    }
    tablespace->block_size = size;
  }
  if (options.encryption) CheckEncryptionOption(session, *options.encryption);
  if (options.engine_attribute)
    tablespace->engine_attribute = NormalizeEngineAttribute(*options.engine_attribute);
}

std::vector<catalog::TablePtr> TablesIn(txn::CatalogView& catalog, std::string_view tablespace) {
  std::vector<catalog::TablePtr> tables;
  for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
    for (const catalog::TablePtr& table : catalog.ListTables(schema->name)) {
      if (table->tablespace == tablespace) tables.push_back(table);
    }
  }
  return tables;
}

void Create(SessionContext& session, const sql::TablespaceStatement& tree) {
  txn::CatalogView& catalog = session.transaction().catalog();
  CheckNewName(catalog, tree.name);
  TablespaceDef tablespace;
  tablespace.name = tree.name;
  tablespace.undo = tree.object_kind == sql::TablespaceKind::kUndoTablespace;
  tablespace.file = FileOf(catalog, tree);
  ApplyOptions(session, tree.options, &tablespace);
  session.transaction().catalog_writer().PutTablespace(std::move(tablespace));
}

/// Returns the tablespace that the statement names. Throws if it does not exist or is of the wrong
/// kind (undo or general).
TablespaceDef RequireTablespace(txn::CatalogView& catalog, const sql::TablespaceStatement& tree) {
  if (tree.name != kOwnFile) RefuseReserved(tree.name);
  const catalog::TablespacePtr found = catalog.FindTablespace(tree.name);
  if (found == nullptr) throw MakeError(ErrorCode::kTablespaceMissingWithName, tree.name);
  if (found->undo != (tree.object_kind == sql::TablespaceKind::kUndoTablespace)) {
    sql::TablespaceStatement other = tree;
    other.object_kind =
        found->undo ? sql::TablespaceKind::kUndoTablespace : sql::TablespaceKind::kTablespace;
    Fail(ErrorCode::kWrongTablespaceName,
         fmt::format("Cannot {} `{}` because it is {} tablespace.  Please use {}.", CommandOf(tree),
                     tree.name, found->undo ? "an undo" : "a general", CommandOf(other)));
  }
  return *found;
}

void Drop(SessionContext& session, const TablespaceDef& tablespace) {
  if (tablespace.undo && tablespace.active) {
    throw MakeError(ErrorCode::kDropFilegroupFailed,
                    fmt::format("UNDO TABLESPACE {}", tablespace.name));
  }
  if (!TablesIn(session.transaction().catalog(), tablespace.name).empty())
    throw MakeError(ErrorCode::kTablespaceIsNotEmpty, tablespace.name);
  session.transaction().catalog_writer().DropTablespace(tablespace.name);
}

void Rename(SessionContext& session, TablespaceDef tablespace, std::string_view new_name) {
  txn::CatalogWriter& writer = session.transaction().catalog_writer();
  txn::CatalogView& catalog = session.transaction().catalog();
  CheckNewName(catalog, new_name);
  for (const catalog::TablePtr& named : TablesIn(catalog, tablespace.name)) {
    writer.LockTable(named->schema, named->name);
    const catalog::TablePtr table = catalog.FindPermanentTable(named->schema, named->name);
    if (table == nullptr) continue;
    catalog::TableDef renamed = *table;
    renamed.tablespace = new_name;
    writer.ReplaceTable(*table, std::move(renamed));
  }
  writer.DropTablespace(tablespace.name);
  tablespace.name = new_name;
  writer.PutTablespace(std::move(tablespace));
}

void Alter(SessionContext& session, const sql::TablespaceStatement& tree,
           TablespaceDef tablespace) {
  switch (tree.action) {
    case TablespaceAction::kRename:
      return Rename(session, std::move(tablespace), tree.new_name);
    case TablespaceAction::kDropFile:
      if (tree.file != tablespace.file)
        throw MakeError(ErrorCode::kMissingTablespaceFile, tablespace.name, *tree.file);
      [[fallthrough]];
    case TablespaceAction::kAddFile:
      throw MakeError(ErrorCode::kAlterFilegroupFailed,
                      fmt::format("TABLESPACE {}", tablespace.name));
    case TablespaceAction::kActivate:
    case TablespaceAction::kDeactivate:
      tablespace.active = tree.action == TablespaceAction::kActivate;
      break;
    default:
      ApplyOptions(session, tree.options, &tablespace);
  }
  session.transaction().catalog_writer().PutTablespace(std::move(tablespace));
}

[[noreturn]] void ThrowWrongTablespace(std::string_view tablespace, std::string_view why) {
  Fail(ErrorCode::kIllegalHaCreateOption,
       fmt::format("InnoDB: Tablespace `{}` {}", tablespace, why));
}

/// Validates the table's use of a built-in tablespace. Returns false if its tablespace is not built
/// in.
bool CheckBuiltinTablespace(SessionContext& session, const catalog::TableDef& table) {
  const std::string& name = table.tablespace;
  if (name == kOwnFile || name == kSystem) return true;
  if (name == kDictionary) throw MakeError(ErrorCode::kReservedTablespaceName, table.name, name);
  if (name != kTemporary) return false;
  if (!table.temporary) ThrowWrongTablespace(name, "can only contain TEMPORARY tables.");
  session.diagnostics().Add(
      types::Severity::kWarning, ErrorCode::kIllegalHaCreateOption,
      "InnoDB: TABLESPACE=innodb_temporary option is ignored. All temporary tables are created in "
      "a session temporary tablespace. This option is deprecated and will be removed in a future "
      "release.");
  return true;
}

/// Returns the general tablespace `name`. Throws ER_TABLESPACE_MISSING_WITH_NAME (3510) if it does
/// not exist, and also rejects reserved names and undo tablespaces.
catalog::TablespacePtr RequireGeneralTablespace(SessionContext& session, std::string_view name) {
  RefuseReserved(name);
  // Prevent the tablespace from being dropped while the table is being created.
  session.transaction().catalog_writer().LockTablespaces();
  catalog::TablespacePtr found = session.transaction().catalog().FindTablespace(name);
  if (found == nullptr) throw MakeError(ErrorCode::kTablespaceMissingWithName, name);
  if (found->undo)
    Fail(ErrorCode::kWrongTablespaceName, "InnoDB: An undo tablespace cannot contain tables.");
  return found;
}

void CheckKindOfTable(const TablespaceDef& tablespace, const catalog::TableDef& table) {
  if (table.temporary) ThrowWrongTablespace(tablespace.name, "cannot contain TEMPORARY tables.");
  const bool whole_pages = tablespace.block_size == 0 || tablespace.block_size == kPageBytes;
  const bool compressed = table.row_format == "COMPRESSED";
  if (compressed && whole_pages)
    ThrowWrongTablespace(tablespace.name, "cannot contain a COMPRESSED table");
  if (!compressed && !whole_pages) {
    ThrowWrongTablespace(
        tablespace.name,
        fmt::format("uses block size {} and cannot contain a table with physical page size {}",
                    tablespace.block_size, kPageBytes));
  }
}

[[noreturn]] void RefusePartitions() {
  Fail(ErrorCode::kIllegalHaCreateOption,
       "InnoDB : A partitioned table is not allowed in a shared tablespace.");
}

}  // namespace

void CheckTablespace(SessionContext& session, const catalog::TableDef& table) {
  const std::string& name = table.tablespace;
  if (name.empty()) return;
  if (!CheckBuiltinTablespace(session, table)) {
    const catalog::TablespacePtr found = RequireGeneralTablespace(session, name);
    if (table.engine != "InnoDB") return;
    CheckKindOfTable(*found, table);
  }
  if (name != kOwnFile && table.partitioning.active()) RefusePartitions();
}

void CheckPartitionTablespace(SessionContext& session, std::string_view name) {
  if (name.empty() || name == kOwnFile) return;
  if (name != kSystem) RequireGeneralTablespace(session, name);
  RefusePartitions();
}

StatementResult ChangeTablespace(SessionContext& session, const sql::TablespaceStatement& tree) {
  session.RequirePrivilege("CREATE TABLESPACE", "", "", "");
  if (tree.action == TablespaceAction::kCreate ||
      tree.object_kind == sql::TablespaceKind::kLogfileGroup)
    CheckEngine(tree);
  if (tree.object_kind == sql::TablespaceKind::kLogfileGroup)
    throw MakeError(ErrorCode::kFeatureUnsupported, "LOGFILE GROUP", "by InnoDB");
  session.transaction().catalog_writer().LockTablespaces();
  if (tree.action == TablespaceAction::kCreate) {
    Create(session, tree);
    return {};
  }
  const TablespaceDef tablespace = RequireTablespace(session.transaction().catalog(), tree);
  if (tree.options.engine) {
    session.diagnostics().Warn(ErrorCode::kWarnDeprecatedSyntaxNoReplacement,
                               "'ENGINE tablespace option'");
  }
  if (tree.action == TablespaceAction::kDrop) {
    Drop(session, tablespace);
  } else {
    Alter(session, tree, tablespace);
  }
  return {};
}

}  // namespace sixfold::exec
