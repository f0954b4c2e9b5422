#include "core/engine/txn/table/fulltext_index.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/engine/txn/encoding/keyspace.h"
#include "core/engine/txn/encoding/secondary_entry.h"
#include "core/engine/txn/merged_cursor.h"
#include "core/engine/txn/state/transaction_parts.h"
#include "core/engine/txn/transaction_manager.h"
#include "core/engine/types/text/words.h"
#include "core/engine/types/value.h"

namespace sixfold::txn {
namespace {

constexpr uint64_t kRowsCounted = 10'000;

void AppendWord(std::string* out, std::string_view word, bool is_whole) {
  for (const char byte : word) {
    out->push_back(byte);
    if (byte == '\0') out->push_back('\xff');
  }
  if (is_whole) out->append(2, '\0');
}

}  // namespace

types::WordRules WordRulesOf(const catalog::TableDef& table, const catalog::IndexDef& index) {
  return {index.words, table.columns[index.parts[0].column].type.collation};
}

std::vector<std::string> IndexedWords(const catalog::TableDef& table,
                                      const catalog::IndexDef& index,
                                      std::span<const types::Value> row) {
  const types::WordRules rules = WordRulesOf(table, index);
  std::vector<std::string> words;
  for (const catalog::KeyPart& part : index.parts) {
    if (row[part.column].is_null()) continue;
    types::WordReader reader(rules, row[part.column].bytes());
    types::Word word;
    while (reader.Next(&word)) {
      if (!rules.Indexed(word)) continue;
      AppendWord(&words.emplace_back(), rules.KeyOf(word.text), /*is_whole=*/true);
    }
  }
  std::sort(words.begin(), words.end());
  words.erase(std::unique(words.begin(), words.end()), words.end());
  return words;
}

FulltextIndex::FulltextIndex(const TransactionParts& transaction, catalog::TablePtr table,
                             const catalog::IndexDef& index, bool newest)
    : transaction_(transaction),
      table_(std::move(table)),
      index_(index),
      store_(transaction, *table_),
      newest_((newest || transaction.row_locks.LocksPlainReads()) && !table_->as_of &&
              transaction.context.manager().is_writer()) {
  CHECK(index_.kind == catalog::IndexKind::kFulltext);
  if (newest_) transaction_.views.NewestView();
}

template <typename Visit>
void FulltextIndex::Walk(std::string_view prefix, Visit visit) {
  constexpr uint32_t kEntriesPerClockCheck = 256;
  ViewSlot& slot = newest_ ? store_.Latest() : store_.Snapshot();
  MergedCursor cursor(slot.Use(), nullptr, 0, prefix, PrefixEnd(prefix));
  cursor.SeekForward(prefix);
  uint64_t generation = slot.generation();
  for (uint32_t entries = 1; cursor.Valid() && visit(cursor.key(), cursor.value()); ++entries) {
    if (entries % kEntriesPerClockCheck != 0) {
      cursor.Next();
      continue;
    }
    const std::string last(cursor.key());
    transaction_.context.CheckInterrupted();
    transaction_.views.PauseExpired();
    slot.Use();
    if (generation != slot.generation()) cursor.SeekForward(last);
    generation = slot.generation();
    if (cursor.Valid() && cursor.key() == last) cursor.Next();
  }
}

uint64_t FulltextIndex::CountRows() {
  const uint64_t estimated = table_->as_of ? transaction_.catalog.EstimatedRows(*table_)
                                           : transaction_.context.manager().EstimatedRows(*table_);
  if (estimated > kRowsCounted) return estimated;
  uint64_t rows = 0;
  Walk(IndexPrefix(table_->id, table_->indexes[0].id),
       [&](std::string_view, std::string_view) { return ++rows < kRowsCounted; });
  return rows;
}

uint64_t FulltextIndex::Find(std::string_view word, bool is_prefix,
                             std::vector<std::string>* rows) {
  std::string prefix = IndexPrefix(table_->id, index_.id);
  AppendWord(&prefix, word, !is_prefix);
  uint64_t count = 0;
  Walk(prefix, [&](std::string_view key, std::string_view value) {
    ++count;
    if (rows != nullptr) rows->emplace_back(ClusteredSuffix(ClusteredKeyOf(*table_, key, value)));
    return true;
  });
  return count;
}

}  // namespace sixfold::txn
