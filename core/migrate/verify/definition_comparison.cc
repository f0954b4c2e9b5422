#include "core/migrate/verify/definition_comparison.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_replace.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/engine/sql/printer.h"
#include "core/engine/sql/token_editor.h"
#include "core/engine/types/text/charset.h"

namespace sixfold::migrate {
namespace {

/// The parts of a definition, in words that do not depend on the server.
struct DefinitionParts {
  std::set<std::string> structure, expressions;
};

std::string ComparableExpression(const sql::Expression& expression) {
  const auto* literal = sql::TryAs<sql::Literal>(&expression);
  if (literal != nullptr &&
      (literal->type == sql::LiteralType::kHex || literal->type == sql::LiteralType::kString))
    return QuoteString(literal->text);
  const std::string text = sql::PrintExpression(expression);
  sql::TokenEditor tokens(text);
  for (size_t i = 0; i < tokens.size(); ++i)
    if (tokens.type(i) == sql::TokenType::kIntroducer) tokens.Erase(i, 1);
  return absl::StrReplaceAll(tokens.Result(),
                             {{" '", "'"}, {"lcase(", "lower("}, {"ucase(", "upper("}});
}

std::string ComparableType(sql::TypeSyntax type) {
  const bool has_display_width =
      type.keyword <= sql::TypeKeyword::kBigInt || type.keyword == sql::TypeKeyword::kYear;
  if (has_display_width && !type.zerofill) type.length = -1;
  type.charset = type.collation = {};
  return sql::PrintType(type);
}

/// Returns the value of a constant default, which is "NULL" if there is none, or else nullopt.
std::optional<std::string> ConstantDefault(const sql::Expression* value, const Column& column) {
  const auto* sign = sql::TryAs<sql::Unary>(value);
  const bool negative = sign != nullptr && sign->op == sql::UnaryOperator::kNegate;
  const auto* literal = sql::TryAs<sql::Literal>(negative ? sign->operand : value);
  if (value == nullptr || (literal != nullptr && literal->type == sql::LiteralType::kNull))
    return "NULL";
  if (literal == nullptr) return std::nullopt;
  std::string text = literal->type == sql::LiteralType::kInteger ? std::to_string(literal->integer)
                                                                 : std::string(literal->text);
  if (column.kind == ColumnKind::kFloat || column.type.ends_with("zerofill") ||
      column.type.starts_with("year"))
    text = fmt::format("{}", std::strtod(text.c_str(), nullptr));
  // A server prints other characters as they are, as question marks or in hexadecimal.
  if (!types::IsAscii(text) || text.find('?') != text.npos) return std::nullopt;
  return std::ranges::all_of(text, absl::ascii_isprint) ? QuoteString((negative ? "-" : "") + text)
                                                        : HexLiteral(text);
}

/// Adds a column. `other` is the same column on the other side.
void AddColumnParts(const sql::ColumnDefinition& syntax, const sql::ColumnDefinition& other,
                    const Column& column, DefinitionParts* parts) {
  const std::string name = "column " + QuoteName(column.name);
  std::string text = name + " " + ComparableType(syntax.type);
  if (!column.collation.empty())
    text += " COLLATE " + absl::StrReplaceAll(column.collation, {{"utf8_", "utf8mb3_"}});
  if (!column.nullable) text += " NOT NULL";
  const auto constant = ConstantDefault(syntax.default_value, column);
  if (constant && ConstantDefault(other.default_value, column) &&
      syntax.default_is_expression == other.default_is_expression) {
    if (constant != "NULL") text += " DEFAULT " + *constant;
  } else if (constant != "NULL") {
    text += " with a default";
    parts->expressions.insert(name + " DEFAULT " +
                              constant.value_or(ComparableExpression(*syntax.default_value)));
  }
  if (syntax.on_update != nullptr) text += " ON UPDATE CURRENT_TIMESTAMP";
  if (syntax.auto_increment) text += " AUTO_INCREMENT";
  if (syntax.invisible) text += " INVISIBLE";
  if (syntax.generated_as != nullptr) {
    text += column.is_virtual ? " VIRTUAL" : " STORED";
    parts->expressions.insert(name + " AS " + ComparableExpression(*syntax.generated_as));
  }
  parts->structure.insert(text);
}

std::string ComparableReference(const sql::ForeignKeyReference& parent) {
  const auto action = [](const std::string& event, sql::ReferenceAction written) {
    return written == sql::ReferenceAction::kCascade   ? event + " CASCADE"
           : written == sql::ReferenceAction::kSetNull ? event + " SET NULL"
                                                       : "";
  };
  return fmt::format(" REFERENCES {}{} ({}){}{}",
                     parent.table.schema.empty() ? "" : QuoteName(parent.table.schema) + ".",
                     QuoteName(parent.table.table),
                     absl::AsciiStrToLower(fmt::format("{}", fmt::join(parent.columns, ", "))),
                     action(" ON DELETE", parent.on_delete),
                     action(" ON UPDATE", parent.on_update));
}

std::string ComparableKey(const sql::KeyDefinition& key) {
  constexpr std::string_view kTypes[] = {"KEY",          "UNIQUE KEY",  "PRIMARY KEY",
                                         "FULLTEXT KEY", "SPATIAL KEY", "FOREIGN KEY"};
  std::vector<std::string> columns;
  for (const sql::KeyPart& part : key.parts) {
    columns.push_back(part.expression != nullptr ? "an expression" : QuoteName(part.column));
    if (part.prefix_length != 0) columns.back() += fmt::format("({})", part.prefix_length);
  }
  return fmt::format("{} ({}){}", kTypes[static_cast<size_t>(key.type)], fmt::join(columns, ", "),
                     key.references != nullptr ? ComparableReference(*key.references) : "");
}

void AddKeyParts(const sql::KeyDefinition& key, DefinitionParts* parts) {
  parts->structure.insert(ComparableKey(key));
  for (const sql::KeyPart& part : key.parts) {
    if (part.expression != nullptr)
      parts->expressions.insert("an index on " + ComparableExpression(*part.expression));
  }
}

/// Returns true if `index` is not unique, and an index of `table` starts with the same columns.
bool IsRedundantIn(const sql::CreateTableStatement& table, const sql::KeyDefinition& index) {
  using enum sql::KeyType;
  const auto is_same_column = [](const sql::KeyPart& a, const sql::KeyPart& b) {
    return a.expression == nullptr && a.column == b.column && a.prefix_length == b.prefix_length;
  };
  return index.type == kIndex && std::ranges::any_of(table.keys, [&](const auto* key) {
           return (key->type == kIndex || key->type == kUnique || key->type == kPrimary) &&
                  std::ranges::mismatch(index.parts, key->parts, is_same_column).in1 ==
                      index.parts.end();
         });
}

void AddPartitionParts(const sql::PartitionClause& clause, DefinitionParts* parts) {
  parts->structure.insert(fmt::format(
      "{} partitions", std::max<uint64_t>({clause.partitions, clause.definitions.size(), 1})));
  parts->expressions.insert("PARTITION BY " +
                            (clause.expression != nullptr
                                 ? ComparableExpression(*clause.expression)
                                 : fmt::format("({})", fmt::join(clause.columns, ", "))));
  for (const sql::PartitionDefinition* partition : clause.definitions) {
    if (partition->has_values) parts->structure.insert("partition " + QuoteName(partition->name));
    for (const sql::RowExpression* row : partition->values) {
      for (const sql::Expression* value : row->items)
        if (value != nullptr)
          parts->expressions.insert(fmt::format("the value {} for partition {}",
                                                ComparableExpression(*value),
                                                QuoteName(partition->name)));
    }
  }
}

DefinitionParts PartsOf(const Table& table, const sql::CreateTableStatement& tree,
                        const sql::CreateTableStatement& other) {
  DefinitionParts parts;
  std::vector<const sql::CheckConstraint*> checks(tree.checks.begin(), tree.checks.end());
  for (size_t c = 0; c < table.columns.size(); ++c) {
    AddColumnParts(*tree.columns[c], *other.columns[c], table.columns[c], &parts);
    checks.insert(checks.end(), tree.columns[c]->checks.begin(), tree.columns[c]->checks.end());
  }
  for (const sql::CheckConstraint* check : checks)
    if (check->enforced)
      parts.expressions.insert("CHECK " + ComparableExpression(*check->expression));
  for (const sql::KeyDefinition* key : tree.keys) AddKeyParts(*key, &parts);
  if (tree.partitioning != nullptr) AddPartitionParts(*tree.partitioning, &parts);
  return parts;
}

std::string DescribeDifference(const std::set<std::string>& source,
                               const std::set<std::string>& target) {
  std::vector<std::string> clauses;
  for (const std::string& part : source)
    if (!target.contains(part)) clauses.push_back("only the source has " + part);
  for (const std::string& part : target)
    if (!source.contains(part)) clauses.push_back("only the cluster has " + part);
  return fmt::format("{}", fmt::join(clauses, "; "));
}

std::string ColumnNamesText(const Table& table) {
  std::string text;
  for (const Column& column : table.columns)
    text += (text.empty() ? "" : ", ") + QuoteName(column.name);
  return text;
}

}  // namespace

DefinitionDifferences CompareDefinitions(const Table& source, const Table& target) {
  const std::string title = source.name.Title();
  if (ColumnNamesText(source) != ColumnNamesText(target)) {
    return {.error = fmt::format("{} has different columns, so its rows were not compared: the "
                                 "source has ({}), and the cluster has ({})",
                                 title, ColumnNamesText(source), ColumnNamesText(target))};
  }
  Arena arena;
  const auto *source_tree = ParseTable(source.definition, &arena),
             *target_tree = ParseTable(target.definition, &arena);
  for (const sql::CreateTableStatement* tree : {source_tree, target_tree}) {
    if (tree != nullptr && tree->columns.size() == source.columns.size()) continue;
    return {.error = title + " cannot be compared: Sixfold cannot parse its definition"};
  }
  const DefinitionParts expected = PartsOf(source, *source_tree, *target_tree);
  DefinitionParts found = PartsOf(target, *target_tree, *source_tree);
  DefinitionDifferences result;
  for (const sql::KeyDefinition* key : target_tree->keys) {
    const std::string text = ComparableKey(*key);
    if (expected.structure.contains(text) || !IsRedundantIn(*source_tree, *key)) continue;
    found.structure.erase(text);
    result.warnings.push_back(
        fmt::format("{} has the index {} only in the cluster. You can drop it, because another "
                    "index starts with the same columns",
                    title, QuoteName(key->name)));
  }
  if (expected.structure != found.structure)
    result.error = fmt::format("the definition of {} differs: {}", title,
                               DescribeDifference(expected.structure, found.structure));
  if (expected.expressions != found.expressions)
    result.warnings.push_back(
        fmt::format("{} has expressions that do not read the same: {}", title,
                    DescribeDifference(expected.expressions, found.expressions)));
  // The expression that reads a JSON column fails for other types.
  result.has_comparable_rows = std::ranges::equal(
      source.columns, target.columns,
      [](const Column& a, const Column& b) { return (a.type == "json") == (b.type == "json"); });
  return result;
}

}  // namespace sixfold::migrate
