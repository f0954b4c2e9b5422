// The information_schema tables that describe the tablespaces created with CREATE TABLESPACE and
// their files. Sixfold stores no rows in tablespaces, so all sizes are 0.
#include "core/base/arena.h"
#include "core/base/versions/version_differences.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/transaction.h"
#include "core/server/server.h"
#include "core/server/session/session.h"
#include "core/server/system_tables/size_estimates.h"
#include "core/server/system_tables/virtual_table_registry.h"

namespace sixfold::server {
namespace {

using catalog::TablespaceDef;
using Column = VirtualColumn;
using Type = VirtualColumn::Type;

constexpr std::string_view kTablespaceSchema = "information_schema";
constexpr uint64_t kExtentBytes = 1 << 20;
// InnoDB's flags for a shared tablespace with the newest row formats.
constexpr uint32_t kGeneralFlag = 18432;

template <typename Visit>
void ForEachTablespace(Session& session, Visit visit) {
  for (const auto& tablespace : session.transaction().catalog().ListTablespaces())
    visit(*tablespace);
}

constexpr Column kInnodbTablespaces[] = {{"SPACE", Type::kUint32, 0, false},
                                         {"NAME", Type::kText, 655, false},
                                         {"FLAG", Type::kUint32},
                                         {"ROW_FORMAT", Type::kText, 22},
                                         {"PAGE_SIZE", Type::kUint32},
                                         {"ZIP_PAGE_SIZE", Type::kUint32},
                                         {"SPACE_TYPE", Type::kText, 10},
                                         {"FS_BLOCK_SIZE", Type::kUint32},
                                         {"FILE_SIZE", Type::kUint},
                                         {"ALLOCATED_SIZE", Type::kUint},
                                         {"AUTOEXTEND_SIZE", Type::kUint},
                                         {"SERVER_VERSION", Type::kText, 10},
                                         {"SPACE_VERSION", Type::kUint32},
                                         {"ENCRYPTION", Type::kText, 1},
                                         {"STATE", Type::kText, 10}};

void FillTablespaces(Session& session, const VirtualHints&, VirtualRow& row) {
  const std::string_view version = ValueIn(session.settings().engine_version(), "release");
  Arena arena;
  types::DataType type;
  // A cluster is encrypted as a whole, whatever the option of a tablespace said.
  const bool encrypted =
      session
          .SystemVariable("sixfold_storage_encrypted", plan::VariableScope::kGlobal, &type, &arena)
          .int_value() != 0;
  ForEachTablespace(session, [&](const TablespaceDef& tablespace) {
    const bool compressed = tablespace.block_size != 0 && tablespace.block_size != kPageBytes;
    row.Uint(tablespace.id).Text(tablespace.name).Uint(tablespace.undo ? 0 : kGeneralFlag);
    row.Text(tablespace.undo ? "Undo" : compressed ? "Compressed" : "Any").Uint(kPageBytes);
    row.Uint(compressed ? tablespace.block_size : 0).Text(tablespace.undo ? "Undo" : "General");
    row.Uint(4096).Uint(0).Uint(0).Uint(tablespace.autoextend_size);
    row.Text(version.substr(0, version.find('-'))).Uint(1).Text(encrypted ? "Y" : "N");
    row.Text(!tablespace.undo ? "normal" : tablespace.active ? "active" : "inactive").Send();
  });
}

constexpr Column kInnodbTablespacesBrief[] = {{"SPACE", Type::kText, 256},
                                              {"NAME", Type::kText, 268, false},
                                              {"PATH", Type::kText, 512, false},
                                              {"FLAG", Type::kText, 256},
                                              {"SPACE_TYPE", Type::kText, 7, false}};

void FillBrief(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachTablespace(session, [&row](const TablespaceDef& tablespace) {
    row.Text(std::to_string(tablespace.id)).Text(tablespace.name).Text(tablespace.file);
    row.Text(std::to_string(tablespace.undo ? 0 : kGeneralFlag));
    row.Text(tablespace.undo ? "Single" : "General").Send();
  });
}

constexpr Column kInnodbDatafiles[] = {{"SPACE", Type::kText, 256},
                                       {"PATH", Type::kText, 512, false}};

void FillDatafiles(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachTablespace(session, [&row](const TablespaceDef& tablespace) {
    row.Text(std::to_string(tablespace.id)).Text(tablespace.file).Send();
  });
}

constexpr Column kTablespacesExtensions[] = {{"TABLESPACE_NAME", Type::kText, 268, false},
                                             {"ENGINE_ATTRIBUTE", Type::kLongText}};

void FillExtensions(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachTablespace(session, [&row](const TablespaceDef& tablespace) {
    row.Text(tablespace.name).TextOrNull(tablespace.engine_attribute).Send();
  });
}

constexpr Column kFiles[] = {{"FILE_ID", Type::kInt},
                             {"FILE_NAME", Type::kLongText},
                             {"FILE_TYPE", Type::kText, 256},
                             {"TABLESPACE_NAME", Type::kText, 268},
                             {"TABLE_CATALOG"},
                             {"TABLE_SCHEMA"},
                             {"TABLE_NAME"},
                             {"LOGFILE_GROUP_NAME", Type::kText, 256},
                             {"LOGFILE_GROUP_NUMBER", Type::kInt},
                             {"ENGINE"},
                             {"FULLTEXT_KEYS"},
                             {"DELETED_ROWS", Type::kInt},
                             {"UPDATE_COUNT", Type::kInt},
                             {"FREE_EXTENTS", Type::kInt},
                             {"TOTAL_EXTENTS", Type::kInt},
                             {"EXTENT_SIZE", Type::kInt},
                             {"INITIAL_SIZE", Type::kInt},
                             {"MAXIMUM_SIZE", Type::kInt},
                             {"AUTOEXTEND_SIZE", Type::kInt},
                             {"CREATION_TIME", Type::kDatetime},
                             {"LAST_UPDATE_TIME", Type::kDatetime},
                             {"LAST_ACCESS_TIME", Type::kDatetime},
                             {"RECOVER_TIME", Type::kInt},
                             {"TRANSACTION_COUNTER", Type::kInt},
                             {"VERSION", Type::kInt32},
                             {"ROW_FORMAT", Type::kText, 256},
                             {"TABLE_ROWS", Type::kInt},
                             {"AVG_ROW_LENGTH", Type::kInt},
                             {"DATA_LENGTH", Type::kInt},
                             {"MAX_DATA_LENGTH", Type::kInt},
                             {"INDEX_LENGTH", Type::kInt},
                             {"DATA_FREE", Type::kInt},
                             {"CREATE_TIME", Type::kDatetime},
                             {"UPDATE_TIME", Type::kDatetime},
                             {"CHECK_TIME", Type::kDatetime},
                             {"CHECKSUM", Type::kInt},
                             {"STATUS", Type::kText, 256},
                             {"EXTRA", Type::kText, 256}};

void FillFiles(Session& session, const VirtualHints&, VirtualRow& row) {
  ForEachTablespace(session, [&row](const TablespaceDef& tablespace) {
    row.Int(static_cast<int64_t>(tablespace.id)).Text("./" + tablespace.file);
    row.Text(tablespace.undo ? "UNDO LOG" : "TABLESPACE").Text(tablespace.name);
    row.Text("").Nulls(4).Text("InnoDB").Nulls(3);
    row.Int(0).Int(0).Int(kExtentBytes).Int(0).Null().Int(kExtentBytes);
    row.Nulls(12).Int(0).Nulls(4).Text("NORMAL").Null().Send();
  });
}

constexpr VirtualTableSpec kTablespaceTables[] = {
    {kTablespaceSchema, "FILES", kFiles, FillFiles},
    {kTablespaceSchema, "INNODB_DATAFILES", kInnodbDatafiles, FillDatafiles},
    {kTablespaceSchema, "INNODB_TABLESPACES", kInnodbTablespaces, FillTablespaces},
    {kTablespaceSchema, "INNODB_TABLESPACES_BRIEF", kInnodbTablespacesBrief, FillBrief},
    {kTablespaceSchema, "TABLESPACES_EXTENSIONS", kTablespacesExtensions, FillExtensions},
};

}  // namespace

std::span<const VirtualTableSpec> TablespaceInformation() { return kTablespaceTables; }

}  // namespace sixfold::server
