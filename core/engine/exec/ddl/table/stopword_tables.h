// Implements innodb_ft_user_stopword_table and innodb_ft_server_stopword_table, which name a table
// of stopwords that a new FULLTEXT index uses instead of the default list. The index definition
// stores a copy of the words, so later changes to the table take effect only when the index is
// rebuilt.
#pragma once

#include <functional>
#include <string_view>

#include "core/engine/catalog/definitions.h"
#include "core/engine/exec/plan_names.h"

namespace sixfold::exec {

/// A function that returns the named table, or null if it does not exist.
using TableFinder =
    std::function<catalog::TablePtr(std::string_view schema, std::string_view table)>;

/// Returns the stopword table `name`, given as "database/table". Returns null unless it is an
/// InnoDB table whose first column is a VARCHAR named "value".
catalog::TablePtr FindStopwordTable(std::string_view name, const TableFinder& find);

/// Loads the configured stopwords into each FULLTEXT index of `table` that has not been built yet.
/// Reading the table named by innodb_ft_user_stopword_table requires the SELECT privilege.
void LoadStopwords(SessionContext& session, catalog::TableDef* table);

}  // namespace sixfold::exec
