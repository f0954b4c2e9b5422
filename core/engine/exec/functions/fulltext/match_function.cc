// Implements MATCH (columns) AGAINST (text) as the function "match", whose arguments are the
// sql::MatchMode, a state ID, the search text and the columns.
//
// On the first row of an execution, the function reads the document frequency of each query word
// from the full-text index. If the index stores no entries, it scans the whole table instead. Each
// row is then ranked from its own text.
#include <algorithm>

#include "core/engine/exec/functions/arguments.h"
#include "core/engine/exec/functions/fulltext/match_rows.h"
#include "core/engine/exec/functions/fulltext/ranking.h"
#include "core/engine/exec/functions/tables.h"
#include "core/engine/plan/execution_environment.h"
#include "core/engine/plan/expression/execution.h"
#include "core/engine/plan/expression/nodes.h"
#include "core/engine/plan/physical/table_access.h"
#include "core/engine/plan/query/block.h"
#include "core/engine/sql/ast/expression.h"
#include "core/engine/txn/table/fulltext_index.h"
#include "core/engine/txn/table/table_reader.h"
#include "core/engine/txn/transaction.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/engine/types/row_batch.h"

namespace sixfold::exec {
namespace {

using types::Value;

constexpr size_t kMode = 0, kStateId = 1, kText = 2, kFirstColumn = 3;

/// The table, columns and index that a MATCH searches.
struct MatchedColumns : CallState {
  catalog::TablePtr table;
  std::vector<uint32_t> ordinals;
  std::vector<size_t> arguments;             // The argument position of each distinct column.
  const catalog::IndexDef* index = nullptr;  // Null for an unindexed MyISAM search.
  const types::Collation* collation = nullptr;

  bool has_entries() const { return index != nullptr && index->has_entries(); }
};

/// The state of one MATCH during one execution of a statement.
struct FulltextSearchState : plan::RunState {
  explicit FulltextSearchState(SearchQuery q) : query(std::move(q)) {}
  SearchQuery query;
  std::vector<double> idf;
  bool newest = false;            // True if the rows are read in order to be locked.
  bool uses_index = false;        // True if the index can look up the query's words.
  bool ranked = false;            // True if `rows` holds only matches, best first.
  std::vector<std::string> rows;  // The result of RowsToMatch(), if `uses_index`.
};

/// Returns true if the search may run without an index. MySQL allows this only for MyISAM tables in
/// boolean mode.
bool SearchesUnindexed(const FunctionCall& call, const catalog::TableDef& table) {
  const auto& mode = static_cast<const plan::LiteralExpr&>(call.arg(kMode));
  return table.engine == "MyISAM" &&
         static_cast<sql::MatchMode>(mode.value().int_value()) == sql::MatchMode::kBoolean;
}

void BindMatch(FunctionCall& call, BindContext&) {
  auto matched = std::make_unique<MatchedColumns>();
  for (size_t i = kFirstColumn; i < call.args().size(); ++i) {
    const auto* column = dynamic_cast<const plan::ColumnExpr*>(&call.arg(i));
    if (column == nullptr) throw MakeError(ErrorCode::kWrongArguments, "MATCH");
    const plan::TableRef* ref = column->table();
    const bool other = matched->table != nullptr && ref != nullptr && ref->table != matched->table;
    if (ref == nullptr || ref->kind != plan::TableKind::kBase || other) {
      throw MakeError(other ? ErrorCode::kWrongArguments : ErrorCode::kTableCantHandleFt, "MATCH");
    }
    matched->table = ref->table;
    const auto& known = matched->ordinals;
    if (std::ranges::contains(known, column->ordinal())) continue;
    matched->ordinals.push_back(column->ordinal());
    matched->arguments.push_back(i);
  }
  matched->index = matched->table->FindFulltext(matched->ordinals);
  if (matched->index == nullptr && !SearchesUnindexed(call, *matched->table))
    throw MakeError(ErrorCode::kFtMatchingKeyNotFound);
  if (!call.arg(kText).IsConstant()) throw MakeError(ErrorCode::kWrongArguments, "AGAINST");
  matched->collation = &types::DefaultCollation(types::kUtf8mb4Charset);
  for (const uint32_t ordinal : matched->ordinals) {
    // Without an index, numeric and temporal columns can be searched. They have no collation.
    const types::Collation* own = matched->table->columns[ordinal].type.collation;
    if (own == nullptr) continue;
    matched->collation = own;
    break;
  }
  call.set_state(std::move(matched));
  BindDouble(call);
}

std::vector<std::string_view> TextsOf(const MatchedColumns& matched, const types::RowBatch& batch,
                                      uint32_t row, const types::ConversionContext& conversion) {
  std::vector<std::string_view> texts;
  for (uint32_t c = 0; c < batch.column_count(); ++c) {
    const Value& value = batch.at(c, row);
    const types::DataType& type = matched.table->columns[matched.ordinals[c]].type;
    if (value.is_null())
      texts.emplace_back();
    else
      texts.push_back(type.collation != nullptr ? value.bytes()
                                                : types::ToText(value, type, conversion));
  }
  return texts;
}

/// Calls visit(texts) for each row of the table that is visible to the statement, or only for
/// `rows` if that is not null. See ScanRequest for `rows_found`.
template <typename Visit>
void ForEachRow(const MatchedColumns& matched, EvalContext& context,
                const std::vector<std::string>* rows, const Visit& visit,
                std::vector<uint32_t>* rows_found = nullptr) {
  const auto reader = context.instance().transaction().NewReader(matched.table);
  txn::ScanRequest request;
  request.columns = matched.ordinals;
  request.rows = rows;
  request.rows_found = rows_found;
  reader->Open(request);
  Arena arena;
  types::ConversionContext conversion = ConversionOf(context);
  conversion.arena = &arena;
  types::RowBatch batch(static_cast<uint32_t>(matched.ordinals.size()), types::kMaxBatchRows);
  while (reader->Next(&batch)) {
    for (uint32_t row = 0; row < batch.rows(); ++row)
      visit(TextsOf(matched, batch, row, conversion));
    batch.Reset();
    arena.Reset();
    context.environment->CheckInterrupted();
  }
}

/// Computes the inverse document frequencies by scanning the whole table.
void ReadStatisticsFromTable(const MatchedColumns& matched, EvalContext& context,
                             FulltextSearchState* run) {
  SearchStatistics statistics(run->query);
  ForEachRow(matched, context, nullptr, [&](const std::vector<std::string_view>& texts) {
    statistics.Count(SearchDocument(run->query, texts));
  });
  run->idf = statistics.InverseFrequencies(run->query);
}

/// Computes the inverse document frequencies and the candidate rows from the index. Returns false
/// if the query has a prefix term and the index cannot look up prefixes.
bool ReadStatisticsFromIndex(const MatchedColumns& matched, EvalContext& context,
                             FulltextSearchState* run) {
  const SearchQuery& query = run->query;
  if (!query.prefixes().empty() && !query.rules().KeysPreservePrefixes()) return false;
  const auto index =
      context.instance().transaction().NewFulltextIndex(matched.table, *matched.index, run->newest);
  std::vector<uint64_t> documents_with;
  for (const SearchWord& word : query.words())
    documents_with.push_back(index->Find(word.key, word.is_prefix, nullptr));
  const SearchStatistics statistics(index->CountRows(), std::move(documents_with));
  run->idf = statistics.InverseFrequencies(query);
  run->rows.clear();
  for (const uint32_t id : query.CandidateWords(statistics.documents_with()))
    index->Find(query.words()[id].key, query.words()[id].is_prefix, &run->rows);
  std::sort(run->rows.begin(), run->rows.end());
  run->rows.erase(std::unique(run->rows.begin(), run->rows.end()), run->rows.end());
  return true;
}

void ReadStatistics(const MatchedColumns& matched, EvalContext& context, FulltextSearchState* run) {
  run->uses_index = matched.has_entries() && ReadStatisticsFromIndex(matched, context, run);
  if (!run->uses_index) ReadStatisticsFromTable(matched, context, run);
}

/// Implements WITH QUERY EXPANSION: adds the words of all matching rows to the query.
void Expand(const MatchedColumns& matched, EvalContext& context, FulltextSearchState* run) {
  const WordRules& rules = run->query.rules();
  SearchQuery wider = run->query;
  ForEachRow(matched, context, run->uses_index ? &run->rows : nullptr,
             [&](const std::vector<std::string_view>& texts) {
               if (RankOf(run->query, SearchDocument(run->query, texts), run->idf) == 0) return;
               for (const std::string_view text : texts) {
                 WordReader reader(rules, text);
                 Word word;
                 while (reader.Next(&word)) {
                   if (rules.Indexed(word)) wider.AddWord(rules.KeyOf(word.text), word.chars);
                 }
               }
             });
  run->query = std::move(wider);
  ReadStatistics(matched, context, run);
}

WordRules RulesOf(const MatchedColumns& matched, EvalContext& context) {
  if (matched.has_entries() || (matched.index != nullptr && matched.index->words.ngrams))
    return {matched.index->words, matched.collation};
  return {
      {.chars_min =
           static_cast<uint32_t>(context.environment->UnsignedVariable("innodb_ft_min_token_size")),
       .chars_max =
           static_cast<uint32_t>(context.environment->UnsignedVariable("innodb_ft_max_token_size")),
       .stopwords = context.environment->UnsignedVariable("innodb_ft_enable_stopword") != 0},
      matched.collation};
}

/// Removes the rows that do not match from run->rows, and sorts the rest by descending rank.
void Rank(const MatchedColumns& matched, EvalContext& context, FulltextSearchState* run) {
  std::vector<uint32_t> found;
  std::vector<std::pair<float, uint32_t>> ranks;
  ForEachRow(
      matched, context, &run->rows,
      [&](const std::vector<std::string_view>& texts) {
        const float rank = RankOf(run->query, SearchDocument(run->query, texts), run->idf);
        ranks.emplace_back(rank, found[ranks.size()]);
      },
      &found);
  std::erase_if(ranks, [](const auto& row) { return row.first == 0; });
  std::stable_sort(ranks.begin(), ranks.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<std::string> best;
  best.reserve(ranks.size());
  for (const auto& [rank, row] : ranks) best.push_back(std::move(run->rows[row]));
  run->rows = std::move(best);
  run->ranked = true;
}

std::unique_ptr<FulltextSearchState> StartSearch(const FunctionCall& call, EvalContext& context,
                                                 bool newest) {
  const auto& matched = *static_cast<const MatchedColumns*>(call.state());
  std::string text;
  std::string_view given;
  if (BytesArg(call, kText, context, &given)) {
    const types::Collation* from = call.arg(kText).type().collation;
    types::ConvertCharset(given, from != nullptr ? *from->charset : types::kUtf8mb4Charset,
                          *matched.collation->charset, &text);
  }
  const auto mode = static_cast<sql::MatchMode>(call.EvalArg(kMode, context).int_value());
  const WordRules rules = RulesOf(matched, context);
  auto run = std::make_unique<FulltextSearchState>(mode == sql::MatchMode::kBoolean
                                                       ? SearchQuery::Boolean(text, rules)
                                                       : SearchQuery::Natural(text, rules));
  run->newest = newest;
  run->uses_index = matched.has_entries();
  if (run->query.words().empty()) return run;
  ReadStatistics(matched, context, run.get());
  if (mode == sql::MatchMode::kNaturalWithExpansion) Expand(matched, context, run.get());
  return run;
}

FulltextSearchState& GetOrStartSearch(const FunctionCall& call, EvalContext& context, bool newest) {
  const auto id = static_cast<uint32_t>(call.EvalArg(kStateId, context).int_value());
  plan::Execution& execution = *context.execution;
  if (execution.state<FulltextSearchState>(id) == nullptr)
    execution.set_state(id, StartSearch(call, context, newest));
  return *execution.state<FulltextSearchState>(id);
}

Value EvalMatch(const FunctionCall& call, EvalContext& context) {
  const FulltextSearchState& run = GetOrStartSearch(call, context, /*newest=*/false);
  if (run.query.words().empty()) return Value::Double(0);
  const auto& matched = static_cast<const MatchedColumns&>(*call.state());
  std::vector<std::string_view> texts(matched.arguments.size());
  for (size_t i = 0; i < texts.size(); ++i)
    BytesArg(call, matched.arguments[i], context, &texts[i]);
  return Value::Double(RankOf(run.query, SearchDocument(run.query, texts), run.idf));
}

constexpr FunctionDef kFunctions[] = {{"match", 4, -1, BindMatch, EvalMatch}};

}  // namespace

const std::vector<std::string>* RowsToMatch(const TableAccess& access, EvalContext& context) {
  const FunctionCall& match = *access.path.match;
  FulltextSearchState& run = GetOrStartSearch(match, context, access.lock != txn::LockMode::kNone);
  if (!run.uses_index) return nullptr;
  if (access.path.ordered && !run.ranked)
    Rank(*static_cast<const MatchedColumns*>(match.state()), context, &run);
  return &run.rows;
}

FunctionTable FulltextFunctions() { return kFunctions; }

}  // namespace sixfold::exec
