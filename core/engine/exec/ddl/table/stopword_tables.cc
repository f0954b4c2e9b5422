#include "core/engine/exec/ddl/table/stopword_tables.h"

#include <algorithm>

#include "core/base/arena.h"
#include "core/engine/plan/session_context.h"
#include "core/engine/txn/catalog/catalog_view.h"
#include "core/engine/txn/table/fulltext_index.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/text/charset.h"
#include "core/engine/types/text/collation.h"

namespace sixfold::exec {
namespace {

/// Returns the configured stopword table; the user variable takes precedence over the server
/// variable. Returns null, meaning the default list, if none is set or the table no longer exists.
catalog::TablePtr ChosenStopwordTable(SessionContext& session) {
  const auto find = [&session](std::string_view schema, std::string_view table) {
    return session.transaction().catalog().FindPermanentTable(schema, table);
  };
  constexpr std::string_view kOwn = "innodb_ft_user_stopword_table";
  for (const std::string_view variable :
       {kOwn, std::string_view("innodb_ft_server_stopword_table")}) {
    Arena arena;
    types::DataType type;
    const types::Value name =
        session.SystemVariable(variable, plan::VariableScope::kDefault, &type, &arena);
    if (!name.is_string()) continue;
    catalog::TablePtr table = FindStopwordTable(name.bytes(), find);
    // Search results would reveal the words in the table.
    if (table != nullptr && variable == kOwn)
      session.RequirePrivilege("SELECT", table->schema, table->name, "value");
    return table;
  }
  return nullptr;
}

/// Returns the index keys of the stopwords, sorted. Uses a locking read, because a DDL statement
/// takes no snapshot.
std::vector<std::string> StopwordKeys(SessionContext& session, const catalog::TablePtr& table,
                                      const types::WordRules& rules) {
  const uint32_t first_column = 0;
  txn::ScanRequest request;
  request.columns = std::span(&first_column, 1);
  request.lock = txn::LockMode::kShared;
  const auto reader = session.transaction().NewReader(table);
  reader->Open(request);
  const types::Charset& stored = *table->columns[0].type.collation->charset;
  std::vector<std::string> keys;
  types::RowBatch batch(1, types::kMaxBatchRows);
  for (batch.Reset(); reader->Next(&batch); batch.Reset()) {
    for (uint32_t r = 0; r < batch.rows(); ++r) {
      if (batch.at(0, r).is_null()) continue;
      std::string word;
      types::ConvertCharset(batch.at(0, r).bytes(), stored, *rules.collation->charset, &word);
      keys.push_back(rules.KeyOf(word));
    }
  }
  std::ranges::sort(keys);
  return keys;
}

}  // namespace

catalog::TablePtr FindStopwordTable(std::string_view name, const TableFinder& find) {
  const size_t slash = name.find('/');
  if (slash == std::string_view::npos) return nullptr;
  catalog::TablePtr table = find(name.substr(0, slash), name.substr(slash + 1));
  if (table == nullptr || table->engine != "InnoDB") return nullptr;
  const catalog::ColumnDef& first = table->columns[0];
  return first.name == "value" && first.type.id == types::TypeId::kVarchar ? table : nullptr;
}

void LoadStopwords(SessionContext& session, catalog::TableDef* table) {
  for (catalog::IndexDef& index : table->indexes) {
    if (index.kind != catalog::IndexKind::kFulltext || index.id != IndexId()) continue;
    index.words.custom_stopwords = nullptr;
    const catalog::TablePtr source = ChosenStopwordTable(session);
    if (source == nullptr || !index.words.stopwords || table->engine != "InnoDB") continue;
    index.words.custom_stopwords = std::make_shared<const std::vector<std::string>>(
        StopwordKeys(session, source, txn::WordRulesOf(*table, index)));
  }
}

}  // namespace sixfold::exec
