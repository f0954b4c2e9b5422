// CREATE [OR REPLACE] and DROP SPATIAL REFERENCE SYSTEM.
#include "core/sql/parse/grammar.h"
#include "core/types/error/error_codes.h"
#include "core/types/error/sql_error.h"

namespace sixfold::sql {
namespace {

/// What one attribute of a reference system may be given once.
void SetOnce(std::string_view attribute, std::string_view text,
             std::optional<std::string_view>* out) {
  if (*out) throw MakeError(ErrorCode::kSrsMultipleAttributeDefinitions, attribute);
  *out = text;
}

}  // namespace

/// At REFERENCE.
Statement* Parser::ParseReferenceSystem(bool drop, bool or_replace) {
  ReferenceSystemStatement* statement = New<ReferenceSystemStatement>();
  statement->drop = drop;
  statement->or_replace = or_replace;
  Expect(K::kReference, K::kSystem);
  if (!or_replace) statement->if_exists = drop ? AcceptIfExists() : AcceptIfNotExists();
  statement->srid = UnsignedInteger();
  while (!drop && ParseReferenceSystemAttribute(statement)) {
  }
  return Finish(statement);
}

bool Parser::ParseReferenceSystemAttribute(ReferenceSystemStatement* statement) {
  if (Accept(K::kName)) {
    SetOnce("NAME", String(), &statement->name);
  } else if (Accept(K::kDefinition)) {
    SetOnce("DEFINITION", String(), &statement->definition);
  } else if (Accept(K::kDescription)) {
    SetOnce("DESCRIPTION", String(), &statement->description);
  } else if (Accept(K::kOrganization)) {
    SetOnce("ORGANIZATION", String(), &statement->organization);
    Expect(K::kIdentified, K::kBy);
    statement->organization_srid = UnsignedInteger();
  } else {
    return false;
  }
  return true;
}

}  // namespace sixfold::sql
