#include "core/server/replication/replica/source_statement.h"

#include <algorithm>

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/ast/statement_traits.h"
#include "core/engine/sql/name_case.h"
#include "core/engine/sql/printer.h"
#include "core/engine/sql/version_comments.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"
#include "core/server/replication/replica/statement_targets.h"

namespace sixfold::server {
namespace {

using replication::FilterResult;

/// Keeps the items for which `keeps` is true. Returns true if it has removed any.
template <typename Item>
bool KeepListItems(sql::List<Item>& items, Arena* arena, const auto& keeps) {
  const sql::List<Item> all = std::exchange(items, {});
  for (const Item& item : all)
    if (keeps(item)) items.Add(arena, item);
  return items.size() != all.size();
}

[[noreturn]] void ThrowUnfilterable(std::string_view problem) {
  throw MakeError(
      ErrorCode::kReplicaFatalError,
      fmt::format("{}; make its changes to the replicated tables by hand, and skip the transaction",
                  problem));
}

}  // namespace

SourceStatement::SourceStatement(std::string text, const binlog::QueryEvent& query,
                                 const binlog::SourceDialect& dialect,
                                 const replication::ReplicationFilter& filter,
                                 const replication::TableLookup& find_table, bool lower_case_names)
    : query_(query),
      dialect_(dialect),
      filter_(filter),
      lower_case_names_(lower_case_names),
      schema_(LocalSchema(query.schema)) {
  // A source removes the exclamation mark from a comment that it did not execute.
  sql::EnableVersionComments(dialect.version, dialect.is_mariadb, query.sql_mode, &text);
  if (dialect.is_mariadb) {
    auto translated = replication::TranslateMariaDbStatement(
        text, query.sql_mode, dialect.version, [&](const sql::TableName& name) {
          return find_table(
              {name.schema.empty() ? schema_ : LocalSchema(name.schema), LocalName(name.table)});
        });
    text = std::move(translated.text);
    sql_mode_ = translated.sql_mode;
    has_effect_ = translated.has_effect;
  }
  Parse(std::move(text));
  if (!sql::HasTrait(tree(), sql::Trait::kAccountManagement)) UseLocalNames();
  if (!lower_case_names_) return;
  // This comes last, because UseLocalNames() needs names that point into the text.
  options_.lower_case_names = true;
  Parse(text_);
}

void SourceStatement::Parse(std::string text) {
  text_ = std::move(text);
  parsed_ = sql::Parse(text_, options_, &arena_);
}

std::string SourceStatement::LocalName(std::string_view name) const {
  return lower_case_names_ || dialect_.lower_case_table_names == 1 ? sql::LowerCaseName(name)
                                                                   : std::string(name);
}

std::string SourceStatement::LocalSchema(std::string_view name) const {
  const std::string rewritten(filter_.Rewrite(LocalName(name)));
  return lower_case_names_ ? sql::LowerCaseName(rewritten) : rewritten;
}

void SourceStatement::UseLocalNames() {
  std::optional<sql::TokenEditor> tokens;
  const auto rename = [&](std::string_view written, const std::string& local) {
    if (written == local) return;
    if (!tokens) tokens.emplace(text_, query_.sql_mode);
    const size_t token = tokens->Containing(written);
    if (token == tokens->size())
      ThrowUnfilterable(
          fmt::format("the statement's name '{}' cannot be changed to '{}'", written, local));
    tokens->Replace(token, sql::PrintIdentifier(local));
  };
  for (const auto& names : {StatementTargets(tree()), ReferencedTables(tree())}) {
    for (const sql::TableName& name : names) {
      // The replica's database can also have tables that did not come from this one.
      if (tree().kind == sql::Statement::Kind::kDropDatabase &&
          LocalSchema(name.schema) != LocalName(name.schema))
        ThrowUnfilterable("the statement drops a database that REPLICATE_REWRITE_DB renames");
      const bool keeps_database =
          tree().kind == sql::Statement::Kind::kCreateDatabase;  // As in MySQL.
      rename(name.schema, keeps_database ? LocalName(name.schema) : LocalSchema(name.schema));
      rename(name.table, LocalName(name.table));
    }
  }
  if (tokens) Parse(tokens->Result());
}

FilterResult SourceStatement::Filter() {
  if (sql::HasTrait(tree(), sql::Trait::kAccountManagement))
    return filter_.Includes("mysql", "user") ? FilterResult::kApply : FilterResult::kFiltered;
  std::vector<sql::TableName> names = StatementTargets(tree());
  if (!names.empty() &&
      std::ranges::none_of(names, [this](const auto& name) { return IsApplied(name); })) {
    RequireNoIndirectChanges(names);
    return Check(names.front());
  }
  RemoveFilteredTables();
  names = StatementTargets(tree());
  const auto* create = sql::TryAs<sql::CreateTableStatement>(&tree());
  if (create != nullptr && create->is_like && Check(create->like) == FilterResult::kFiltered)
    names.push_back(create->like);
  for (const sql::TableName& name : names) {
    if (!IsApplied(name))
      ThrowUnfilterable(fmt::format(
          "the statement involves both replicated tables and {}.{}, which is not replicated",
          SchemaOf(name), name.table));
  }
  return FilterResult::kApply;
}

void SourceStatement::RemoveFilteredTables() {
  const auto is_applied = [this](const sql::TableName& name) { return IsApplied(name); };
  bool removed = false;
  if (auto* drop = sql::TryAs<sql::DropTableStatement>(&tree()))
    removed = KeepListItems(drop->tables, &arena_, is_applied);
  if (auto* drop = sql::TryAs<sql::DropViewStatement>(&tree()))
    removed = KeepListItems(drop->views, &arena_, is_applied);
  if (auto* maintain = sql::TryAs<sql::MaintainTableStatement>(&tree()))
    removed = KeepListItems(maintain->tables, &arena_, is_applied);
  if (auto* rename = sql::TryAs<sql::RenameTableStatement>(&tree())) {
    removed = KeepListItems(rename->items, &arena_, [this](const sql::RenameItem& item) {
      return IsApplied(item.from) || IsApplied(item.to);
    });
  }
  if (removed) Parse(sql::PrintStatement(tree()));
}

void SourceStatement::RequireNoIndirectChanges(const std::vector<sql::TableName>& targets) const {
  const sql::Statement& statement = *parsed_.statement;
  if (sql::HasTrait(statement, sql::Trait::kDatabaseDdl) &&
      statement.kind != sql::Statement::Kind::kCreateDatabase &&
      !filter_.ExcludesAllOf(SchemaOf(targets.front())))
    ThrowUnfilterable("the statement changes a database of which only some tables are replicated");
  if (!sql::HasTrait(statement, sql::Trait::kMayChangeUnnamedTables)) return;
  // These tables cannot have triggers. Amazon RDS logs its heartbeat as such a statement.
  const auto is_system_table = [this](const sql::TableName& name) {
    return SchemaOf(name) == "mysql" && !name.table.empty();
  };
  const auto is_excluded = [this](std::string_view name) {
    return filter_.ExcludesAllOf(LocalSchema(name));
  };
  if (std::ranges::all_of(targets, is_system_table) ||
      (!query_.used_schemas.empty() && std::ranges::all_of(query_.used_schemas, is_excluded)))
    return;
  ThrowUnfilterable(
      "the statement is filtered, but a trigger, function or foreign key can have changed a "
      "replicated table; set binlog_format to ROW on the source");
}

}  // namespace sixfold::server
