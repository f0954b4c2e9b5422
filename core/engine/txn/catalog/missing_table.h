// Chooses the error that MySQL reports for a table that does not exist.
#pragma once

#include <string_view>

namespace sixfold::txn {

class CatalogView;

/// Throws ER_UNKNOWN_TABLE (1109) if `schema` is information_schema, ER_BAD_DB_ERROR (1049) if the
/// schema does not exist, and ER_NO_SUCH_TABLE (1146) otherwise.
[[noreturn]] void ThrowMissingTable(CatalogView& catalog, std::string_view schema,
                                    std::string_view table);

}  // namespace sixfold::txn
