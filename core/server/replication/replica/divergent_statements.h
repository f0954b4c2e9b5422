// Recognizes the statements that would succeed here but leave other rows than on the source.
#pragma once

#include "core/engine/binlog/decode/source_transaction.h"
#include "core/engine/sql/ast/statement.h"

namespace sixfold::server {

class ApplierSession;

/// Adjusts such a statement so that it has the source's effect, or else throws
/// ER_REPLICA_FATAL_ERROR (13117). `applier` has the settings of the source's session.
void MatchEffectOnSource(ApplierSession& applier, const binlog::SourceDialect& dialect,
                         std::string_view text, sql::Statement* tree);

}  // namespace sixfold::server
