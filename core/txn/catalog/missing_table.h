// What there is to say of a table that is not there.
#pragma once

#include <string_view>

namespace sixfold::txn {

class CatalogView;

/// Throws 1146, or 1049 where there is no such database either, or 1109 in information_schema.
[[noreturn]] void ThrowMissingTable(CatalogView& catalog, std::string_view schema,
                                    std::string_view table);

}  // namespace sixfold::txn
