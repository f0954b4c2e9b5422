// Statements that share a sql::Statement::Kind but have their own Com_* status variable in MySQL,
// such as ANALYZE TABLE and OPTIMIZE TABLE.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

namespace sixfold::sql {
struct Statement;
}

namespace sixfold::server {

/// Returns the names of the status variables, without "Com_".
std::span<const std::string_view> StatementVariantNames();

/// Returns the statement's index in StatementVariantNames(), or nothing if it is counted by kind.
std::optional<size_t> StatementVariantOf(const sql::Statement& tree);

}  // namespace sixfold::server
