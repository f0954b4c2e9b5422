// Parses CREATE [OR REPLACE] and DROP SPATIAL REFERENCE SYSTEM.
#include "core/engine/sql/parse/grammar.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {
namespace {

/// Stores `text` in `*out`. Throws ER_SRS_MULTIPLE_ATTRIBUTE_DEFINITIONS if the attribute has
/// already been given.
void SetOnce(std::string_view attribute, std::string_view text,
             std::optional<std::string_view>* out) {
  if (*out) throw MakeError(ErrorCode::kSrsMultipleAttributeDefinitions, attribute);
  *out = text;
}

}  // namespace

/// Parses the statement, starting at the keyword REFERENCE.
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
