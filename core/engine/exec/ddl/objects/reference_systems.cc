// Implements CREATE [OR REPLACE] and DROP SPATIAL REFERENCE SYSTEM. Built-in systems cannot be
// changed, because the index entries of their geometries depend on them
// (core/engine/types/geometry/cells.h).
#include <algorithm>

#include "core/engine/exec/ddl/account/account_editor.h"
#include "core/engine/exec/ddl/ddl_internal.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/sql/ast/reference_system.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/catalog/catalog_writer.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/diagnostics.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/geometry/column_type.h"
#include "core/engine/types/geometry/system_definition.h"
#include "core/engine/types/names.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::exec {
namespace {

using geometry::ReferenceSystem;

std::string_view CommandOf(const sql::ReferenceSystemStatement& tree) {
  return tree.drop ? "DROP SPATIAL REFERENCE SYSTEM" : "CREATE SPATIAL REFERENCE SYSTEM";
}

void CheckNumber(const sql::ReferenceSystemStatement& tree, std::string_view what,
                 uint64_t number) {
  if (number > UINT32_MAX) throw MakeError(ErrorCode::kDataOutOfRange, what, CommandOf(tree));
}

std::string AttributeText(std::string_view attribute, const std::optional<std::string_view>& given,
                          size_t length_max) {
  if (!given) return "";
  if (given->contains('\n'))
    throw MakeError(ErrorCode::kWrongValue, "argument contains not-allowed LF", *given);
  if (std::any_of(given->begin(), given->end(), [](unsigned char c) { return c < ' '; }))
    throw MakeError(ErrorCode::kSrsInvalidCharacterInAttribute, attribute);
  if (types::CharLength(types::kUtf8mb4Charset, *given) > length_max)
    throw MakeError(ErrorCode::kSrsAttributeStringTooLong, attribute, length_max);
  return std::string(*given);
}

bool IsBadName(std::string_view name) {
  return name.empty() || name.front() == ' ' || name.back() == ' ';
}

ReferenceSystem SystemOf(const sql::ReferenceSystemStatement& tree) {
  if (!tree.name) throw MakeError(ErrorCode::kSrsMissingMandatoryAttribute, "NAME");
  if (!tree.definition) throw MakeError(ErrorCode::kSrsMissingMandatoryAttribute, "DEFINITION");
  ReferenceSystem system;
  system.srid = static_cast<uint32_t>(tree.srid);
  system.name = AttributeText("NAME", tree.name, 80);
  if (IsBadName(system.name)) throw MakeError(ErrorCode::kSrsNameCantBeEmptyOrWhitespace);
  system.definition = AttributeText("DEFINITION", tree.definition, 4096);
  system.organization = AttributeText("ORGANIZATION", tree.organization, 256);
  if (tree.organization && IsBadName(system.organization))
    throw MakeError(ErrorCode::kSrsOrganizationCantBeEmptyOrWhitespace);
  CheckNumber(tree, "IDENTIFIED BY", tree.organization_srid);
  system.organization_srid = static_cast<uint32_t>(tree.organization_srid);
  system.description = AttributeText("DESCRIPTION", tree.description, 2048);
  return system;
}

/// Throws ER_DUP_ENTRY (1062) if another system has the same name, or the same organization and id.
void RequireUnique(txn::CatalogView& catalog, const ReferenceSystem& system) {
  const auto check = [&system](const ReferenceSystem& other) {
    if (other.srid == system.srid) return;
    constexpr std::string_view kTable = "st_spatial_reference_systems";
    if (EqualNames(other.name, system.name)) {
      throw MakeError(ErrorCode::kDupEntry, "1-" + system.name, fmt::format("{}.SRS_NAME", kTable));
    }
    if (!system.organization.empty() && EqualNames(other.organization, system.organization) &&
        other.organization_srid == system.organization_srid) {
      throw MakeError(ErrorCode::kDupEntry,
                      fmt::format("1-{}-{}", system.organization, system.organization_srid),
                      fmt::format("{}.ORGANIZATION_AND_ID", kTable));
    }
  };
  for (const ReferenceSystem& other : geometry::BuiltinSystems()) check(other);
  for (const auto& other : catalog.ListReferenceSystems()) check(*other);
}

/// Throws ER_CANT_MODIFY_SRID_0 (3714) for a built-in system, and ER_CANT_MODIFY_SRS_USED_BY_COLUMN
/// (3716) if a column uses the system.
void RequireChangeable(txn::CatalogView& catalog, uint32_t srid) {
  if (geometry::FindBuiltinSystem(srid) != nullptr)
    throw MakeError(ErrorCode::kCantModifySrid0, srid);
  for (const catalog::SchemaPtr& schema : catalog.ListSchemas()) {
    for (const catalog::TablePtr& table : catalog.ListTables(schema->name)) {
      for (const catalog::ColumnDef& column : table->columns) {
        if (column.type.id == types::TypeId::kGeometry && geometry::SridOf(column.type) == srid)
          throw MakeError(ErrorCode::kCantModifySrsUsedByColumn, srid);
      }
    }
  }
}

void WarnIfReservedSrid(types::Diagnostics& diagnostics, uint32_t srid) {
  constexpr std::pair<uint32_t, uint32_t> kReserved[] = {{0, 32767}, {60000000, 69999999}};
  for (const auto& [first, last] : kReserved) {
    if (srid >= first && srid <= last)
      diagnostics.Warn(ErrorCode::kWarnReservedSridRange, first, last);
  }
}

void Create(SessionContext& session, const sql::ReferenceSystemStatement& tree) {
  ReferenceSystem system = SystemOf(tree);
  txn::CatalogView& catalog = session.transaction().catalog();
  if (catalog.FindReferenceSystem(system.srid) != nullptr) {
    if (tree.if_exists)
      return session.diagnostics().Warn(ErrorCode::kWarnSrsIdAlreadyExists, system.srid);
    if (!tree.or_replace) throw MakeError(ErrorCode::kSrsIdAlreadyExists, system.srid);
    RequireChangeable(catalog, system.srid);
  }
  geometry::ParseSystemDefinition(&system);
  RequireUnique(catalog, system);
  session.transaction().catalog_writer().PutReferenceSystem(system);
  WarnIfReservedSrid(session.diagnostics(), system.srid);
}

void Drop(SessionContext& session, const sql::ReferenceSystemStatement& tree) {
  const auto srid = static_cast<uint32_t>(tree.srid);
  txn::CatalogView& catalog = session.transaction().catalog();
  if (catalog.FindReferenceSystem(srid) == nullptr) {
    if (!tree.if_exists) throw MakeError(ErrorCode::kSrsNotFound, srid);
    return session.diagnostics().Warn(ErrorCode::kWarnSrsNotFound, srid);
  }
  RequireChangeable(catalog, srid);
  session.transaction().catalog_writer().DropReferenceSystem(srid);
  WarnIfReservedSrid(session.diagnostics(), srid);
}

}  // namespace

StatementResult ChangeReferenceSystem(SessionContext& session,
                                      const sql::ReferenceSystemStatement& tree) {
  if (!HasPrivilege(session, "SUPER")) throw MakeError(ErrorCode::kCmdNeedSuper, CommandOf(tree));
  CheckNumber(tree, "SRID", tree.srid);
  if (tree.srid == 0) throw MakeError(ErrorCode::kCantModifySrid0, tree.srid);
  session.transaction().catalog_writer().LockReferenceSystems();
  if (tree.drop) {
    Drop(session, tree);
  } else {
    Create(session, tree);
  }
  return {};
}

}  // namespace sixfold::exec
