#include "core/engine/replication/mariadb_statement.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "core/engine/sql/ast/ddl.h"
#include "core/engine/sql/printer.h"
#include "core/engine/types/names.h"
#include "core/engine/types/sql_mode.h"

namespace sixfold::replication {
namespace {

bool HasNamed(const auto& objects, std::string_view name) {
  return std::ranges::any_of(objects,
                             [&](const auto& object) { return EqualNames(object.name, name); });
}

/// The functions take ranges [first, end) of tokens.
class MariaDbTranslator {
 public:
  MariaDbTranslator(std::string_view text, uint64_t sql_mode, uint32_t version,
                    const TableLookup& find_table)
      : tokens_(text, sql_mode), sql_mode_(sql_mode), version_(version), find_table_(find_table) {}

  TranslatedStatement Translate() {
    const size_t object =
        tokens_.IsAnyOf(1, {"ONLINE", "TEMPORARY", "UNIQUE", "FULLTEXT", "SPATIAL"}) ? 2 : 1;
    const std::string statement = tokens_.Word(0) + " " + tokens_.Word(object);
    if (statement == "CREATE TABLE") CreateTable(object + 1);
    if (statement == "ALTER TABLE") AlterTable(object + 1);
    if (statement == "CREATE INDEX" || statement == "DROP INDEX") ChangeIndex(object + 1);
    if (statement == "TRUNCATE TABLE") ReadTableName(object + 1);
    if (statement == "RENAME TABLE" && tokens_.Find(",", 0) == tokens_.size())
      ReadOptionalTable(object + 1);
    return {tokens_.Result(), sql_mode_, has_effect_};
  }

 private:
  /// Returns the number of tokens of an IF [NOT] EXISTS clause at `i`, or 0 if there is none.
  size_t ConditionSize(size_t i) const {
    return tokens_.HasWords(i, {"IF", "EXISTS"})          ? 2
           : tokens_.HasWords(i, {"IF", "NOT", "EXISTS"}) ? 3
                                                          : 0;
  }

  /// Removes an IF [NOT] EXISTS clause at `i`, and returns the next token.
  size_t RemoveCondition(size_t i) {
    tokens_.Erase(i, ConditionSize(i));
    return i + ConditionSize(i);
  }

  size_t FindBefore(size_t end, std::string_view word, size_t first) const {
    return std::min(tokens_.Find(word, first, tokens_.depth(first)), end);
  }

  /// Sets `table_`, and returns the token after the name and its WAIT clause.
  size_t ReadTableName(size_t i) {
    const std::string schema = tokens_.Word(i + 1) == "." ? tokens_.Unquoted(i) : "";
    if (!schema.empty()) i += 2;
    table_ = find_table_({schema, tokens_.Unquoted(i)});
    const size_t wait = tokens_.Word(i + 1) == "WAIT" ? 2 : tokens_.Word(i + 1) == "NOWAIT" ? 1 : 0;
    tokens_.Erase(i + 1, wait);
    return i + 1 + wait;
  }

  size_t ReadOptionalTable(size_t i) {
    const size_t next = ReadTableName(RemoveCondition(i));
    has_effect_ = table_ != nullptr || ConditionSize(i) == 0;
    return next;
  }

  void ReplaceAlgorithm() {
    size_t i = tokens_.Find("ALGORITHM", 0) + 1;
    if (tokens_.Word(i) == "=") ++i;
    if (tokens_.Word(i) == "NOCOPY") tokens_.Replace(i, "DEFAULT");
  }

  void CreateTable(size_t i) {
    const size_t open = ReadTableName(i + ConditionSize(i));
    if (tokens_.Word(open) == "(" && !tokens_.IsAnyOf(open + 1, {"LIKE", "SELECT", "WITH", "("}))
      Elements(open);
  }

  void ChangeIndex(size_t i) {
    ReplaceAlgorithm();
    const size_t name = RemoveCondition(i);
    ReadTableName(tokens_.Find("ON", name) + 1);
    if (name != i && table_ != nullptr)
      has_effect_ = Exists("INDEX", tokens_.Unquoted(name)) == (tokens_.Word(0) == "DROP");
  }

  void AlterTable(size_t i) {
    if (tokens_.Word(1) == "ONLINE") tokens_.Erase(1, 1);
    ReplaceAlgorithm();
    i = ReadOptionalTable(i);
    if (tokens_.HasWords(i, {"DROP", "PARTITION", "IF", "EXISTS"}))
      return DropPartitions(RemoveCondition(i + 2));
    size_t last = i;
    while (last < tokens_.size() && !tokens_.HasWords(last, {"PARTITION", "BY"}) &&
           !tokens_.HasWords(last, {"REMOVE", "PARTITIONING"}))
      ++last;
    for (size_t end = 0; i < last; i = end + 1) {
      end = FindBefore(last, ",", i);
      if (ConditionHolds(i, end)) {
        AlterItem(i, end);
        ReplaceJsonCheck(i, end);
        RemoveOnUpdate(i, end);
      } else {
        tokens_.Replace(i, end, "LOCK = DEFAULT");  // This clause changes nothing.
      }
    }
  }

  void DropPartitions(size_t first) {
    if (table_ == nullptr) return;
    std::vector<std::string> names;
    for (size_t i = first; i < tokens_.size(); i += 2)
      if (Exists("PARTITION", tokens_.Unquoted(i))) names.push_back(tokens_.Text(i));
    has_effect_ = !names.empty();
    if (!has_effect_) return;
    tokens_.Replace(first, tokens_.size(), fmt::format("{}", fmt::join(names, ", ")));
  }

  bool Exists(std::string_view kind, std::string_view name) const {
    const catalog::IndexDef* index = table_->FindIndex(kind == "PRIMARY" ? kind : name);
    if (kind == "COLUMN") return table_->FindColumn(name) != nullptr;
    if (kind == "FOREIGN") return HasNamed(table_->foreign_keys, name);
    if (kind == "PARTITION") return HasNamed(table_->partitioning.partitions, name);
    if (kind != "CONSTRAINT") return index != nullptr;
    // MariaDB's generated names are not known here. Dropping one must fail rather than do nothing.
    return HasNamed(table_->checks, name) || HasNamed(table_->foreign_keys, name) ||
           (index != nullptr && index->unique()) || name.starts_with("CONSTRAINT_");
  }

  /// Removes the IF [NOT] EXISTS clause of an item. Returns false if the source has skipped the
  /// item.
  bool ConditionHolds(size_t first, size_t end) {
    const size_t condition = FindBefore(end, "IF", first);
    size_t name = RemoveCondition(condition), word = first + 1;
    if (name == condition || table_ == nullptr) return true;
    if (tokens_.Word(word) == "CONSTRAINT" && word + 1 != condition) {
      if (!StartsConstraint(++word)) {
        // A key has the name of its constraint, unless it is an index with a name of its own.
        if (tokens_.Word(word + 1) == "FOREIGN" || tokens_.Word(name) == "(") name = word;
        ++word;
      }
    }
    const std::string kind = word == condition ? "COLUMN" : tokens_.Word(word);
    // Each column of a list has its own condition. If one of them exists, the statement fails.
    if (kind == "COLUMN" && tokens_.Word(name) == "(") return true;
    if (tokens_.Word(name) == "(") name += kind == "PARTITION" ? 2 : 1;
    return Exists(kind, tokens_.Unquoted(name)) != (tokens_.Word(first) == "ADD");
  }

  void AlterItem(size_t first, size_t end) {
    if (!tokens_.IsAnyOf(first, {"ADD", "MODIFY", "CHANGE"}) ||
        tokens_.Word(first + 1) == "PARTITION")
      return;
    size_t element = first + (tokens_.Word(first + 1) == "COLUMN" ? 2 : 1);
    element += ConditionSize(element) + (tokens_.Word(first) == "CHANGE" ? 1 : 0);
    tokens_.Word(element) == "(" ? Elements(element) : Element(element, end);
  }

  /// In MariaDB, the constraint of a JSON column is redefined and renamed with the column.
  void ReplaceJsonCheck(size_t first, size_t end) {
    const bool renames = tokens_.HasWords(first, {"RENAME", "COLUMN"});
    if (table_ == nullptr || !(renames || tokens_.IsAnyOf(first, {"MODIFY", "CHANGE"}))) return;
    const size_t name = first + (tokens_.Word(first + 1) == "COLUMN" ? 2 : 1);
    const std::string expression = fmt::format(
        "json_valid({})", sql::PrintIdentifier(tokens_.Unquoted(name + ConditionSize(name))));
    for (const catalog::CheckDef& check : table_->checks) {
      if (!EqualNames(check.expression, expression)) continue;
      tokens_.Surround(
          first, end - 1, fmt::format("DROP CHECK {}, ", sql::PrintIdentifier(check.name)),
          renames ? fmt::format(", ADD CHECK (json_valid({}))", tokens_.Text(end - 1)) : "");
    }
  }

  /// In MariaDB, a column loses ON UPDATE when ALTER COLUMN replaces the default CURRENT_TIMESTAMP.
  void RemoveOnUpdate(size_t first, size_t end) {
    size_t name = first + (tokens_.Is(first + 1, "COLUMN") ? 2 : 1);
    name += ConditionSize(name);
    if (table_ == nullptr || !tokens_.Is(first, "ALTER") || !tokens_.Is(name + 2, "DEFAULT"))
      return;
    const catalog::ColumnDef* old = table_->FindColumn(tokens_.Unquoted(name));
    if (old == nullptr || !old->on_update || old->default_expression != old->on_update) return;
    sql::ColumnDefinition column;
    column.name = old->name;
    column.type.keyword = old->type.id == types::TypeId::kTimestamp ? sql::TypeKeyword::kTimestamp
                                                                    : sql::TypeKeyword::kDateTime;
    column.type.length = old->type.scale;
    column.nullable = old->type.nullable ? sql::YesNo::kYes : sql::YesNo::kNo;
    column.invisible = old->invisible;
    column.comment = old->comment;
    column.has_comment = !old->comment.empty();
    tokens_.Replace(first, tokens_.Is(name + 1, "SET") ? name + 2 : end,
                    "MODIFY " + sql::PrintColumnDefinition(column));
  }

  void Elements(size_t open) {
    const size_t close = tokens_.Find(")", open);
    for (size_t first = open + 1, end = 0; first < close; first = end + 1) {
      end = FindBefore(close, ",", first);
      Element(first, end);
    }
  }

  bool StartsConstraint(size_t i) const {
    return tokens_.IsAnyOf(i, {"CONSTRAINT", "PRIMARY", "UNIQUE", "FOREIGN", "CHECK", "KEY",
                               "INDEX", "FULLTEXT", "SPATIAL"});
  }

  void Element(size_t first, size_t end) {
    if (!StartsConstraint(first)) return Column(first, end);
    const size_t foreign = first + (tokens_.Word(first) == "CONSTRAINT" ? 1 : 0);
    const size_t name = foreign + 2 + ConditionSize(foreign + 2);
    if (tokens_.Word(foreign) != "FOREIGN" || tokens_.Word(name) == "(") return;
    tokens_.Erase(first, 1);
    tokens_.Replace(foreign, fmt::format("CONSTRAINT {} FOREIGN", tokens_.Text(name)));
  }

  /// Adds the default that MariaDB gives a NOT NULL column with ON UPDATE, in any SQL mode.
  void AddZeroDefault(size_t first, size_t end) {
    const auto has = [&](std::string_view word) { return FindBefore(end, word, first) < end; };
    if (!has("UPDATE") || has("DEFAULT") || !(has("NOT") || has("PRIMARY"))) return;
    tokens_.Replace(FindBefore(end, "ON", first), "DEFAULT 0 ON");
    // In strict mode, any other effect of NO_ZERO_DATE would have been an error on the source.
    if ((sql_mode_ & types::kSqlModeStrict) != 0)
      sql_mode_ &= ~(types::kSqlModeNoZeroDate | types::kSqlModeTraditional);
  }

  void Column(size_t first, size_t end) {
    constexpr uint32_t kFirstWithInlineReferences = 100500;
    if (end < first + 2) return;
    const size_t position = tokens_.depth(first) != 0                             ? end
                            : end > first + 3 && tokens_.Word(end - 2) == "AFTER" ? end - 2
                            : tokens_.Word(end - 1) == "FIRST"                    ? end - 1
                                                                                  : end;
    const size_t references = FindBefore(position, "REFERENCES", first);
    const size_t constraint = FindBefore(references, "CONSTRAINT", first);
    const size_t persistent = FindBefore(constraint, "PERSISTENT", first + 1);
    if (persistent < constraint) tokens_.Replace(persistent, "STORED");
    ParenthesizeDefault(tokens_, first, constraint);
    AddZeroDefault(first, constraint);
    if (tokens_.Word(first + 1) == "JSON") {
      tokens_.Replace(first + 1, "LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin");
      if (FindBefore(constraint, "CHECK", first) == constraint)
        tokens_.Surround(first, constraint - 1, "",
                         fmt::format(" CHECK (json_valid({}))", tokens_.Text(first)));
    }
    if (references == position || version_ < kFirstWithInlineReferences) return;
    const std::string column = "(" + tokens_.Text(first) + ")";
    const size_t parent_end = references + (tokens_.Word(references + 2) == "." ? 4 : 2);
    tokens_.Replace(
        constraint, end,
        fmt::format("{}, {}{} FOREIGN KEY {} {} {} {}", tokens_.Text(position, end),
                    tokens_.depth(first) == 0 ? "ADD " : "", tokens_.Text(constraint, references),
                    column, tokens_.Text(references, parent_end),
                    tokens_.Word(parent_end) == "(" ? "" : column,
                    tokens_.Text(parent_end, position)));
  }

  sql::TokenEditor tokens_;
  uint64_t sql_mode_;
  const uint32_t version_;
  const TableLookup& find_table_;
  catalog::TablePtr table_;
  bool has_effect_ = true;
};

}  // namespace

void ParenthesizeDefault(sql::TokenEditor& tokens, size_t first, size_t end) {
  const int depth = tokens.depth(first);
  const size_t value = tokens.Find("DEFAULT", first, depth) + 1;
  if (value >= end || tokens.IsAnyOf(value, {"(", "NULL", "CURRENT_TIMESTAMP", "NOW", "LOCALTIME",
                                             "LOCALTIMESTAMP"}))
    return;
  const std::string type = tokens.Word(first + 1), word = tokens.Word(value);
  if (tokens.Word(value + 1) == "(") {
    tokens.Surround(value, tokens.Find(")", value, depth), "(", ")");
  } else if (word.starts_with('`') || type.ends_with("TEXT") || type.ends_with("BLOB") ||
             type == "JSON") {
    tokens.Surround(value, word == "-" || word.starts_with('_') ? value + 1 : value, "(", ")");
  }
}

TranslatedStatement TranslateMariaDbStatement(std::string_view text, uint64_t sql_mode,
                                              uint32_t version, const TableLookup& find_table) {
  return MariaDbTranslator(text, sql_mode, version, find_table).Translate();
}

}  // namespace sixfold::replication
