// innodb_ft_user_stopword_table and innodb_ft_server_stopword_table: tables whose words a new
// FULLTEXT key leaves out instead of the default ones. The key's definition keeps a copy, so later
// changes of the table count only once the key is made anew.
#pragma once

#include <functional>
#include <string_view>

#include "core/catalog/definitions.h"
#include "core/exec/plan_names.h"

namespace sixfold::exec {

/// Null: there is none.
using TableFinder =
    std::function<catalog::TablePtr(std::string_view schema, std::string_view table)>;

/// `name`: "database/table". Null unless that is an InnoDB table that begins with a VARCHAR column
/// called "value".
catalog::TablePtr FindStopwordTable(std::string_view name, const TableFinder& find);

/// Gives the FULLTEXT keys whose entries are still to be written the stopwords that the session's
/// variables name.
void ReadStopwords(SessionContext& session, catalog::TableDef* table);

}  // namespace sixfold::exec
