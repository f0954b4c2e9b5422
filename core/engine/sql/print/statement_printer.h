// The class that implements printer.h. Its methods are defined by topic in the files of this
// directory.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/printer.h"

namespace sixfold::sql {

struct ReplicaOption;
struct ReplicaStatement;

/// Returns a comparison, arithmetic or bitwise operator with its surrounding spaces, such as " + ".
std::string_view OperatorText(BinaryOperator op);
/// Returns true if `expression` is a call of ISNULL(), which MySQL prints as IS NULL.
bool IsNullTest(const Expression& expression);

/// Appends the SQL text of syntax tree nodes to a string. The Print methods throw
/// ER_STACK_OVERRUN_NEED_MORE (1436) if a tree is too deep for the stack.
class Printer {
 public:
  explicit Printer(const PrintOptions& options) : options_(options) {}

  /// Returns the text printed so far, moving it out of the printer.
  std::string Take() { return std::move(out_); }

  // expression.cc
  void Print(const Expression& expression);
  // query.cc
  void Print(const QueryExpression& query);
  // statement.cc
  void Print(const Statement& statement);
  // columns.cc and table_options.cc
  void Print(const TypeSyntax& type);
  void Print(const ColumnDefinition& column);
  void Print(const KeyDefinition& key);
  void Print(const PartitionClause& clause);
  // reference_system.cc
  void Print(const ReferenceSystemStatement& statement);
  // tablespace.cc
  void Print(const TablespaceStatement& statement);
  void Print(const TablespaceOptions& options);

 private:
  void Text(std::string_view text) { out_.append(text); }
  void Name(std::string_view name) { AppendIdentifier(&out_, name, options_.quoting); }
  void Quoted(std::string_view text) { AppendString(&out_, text); }
  void Number(int64_t number) { out_.append(std::to_string(number)); }
  void Name(const TableName& name);
  void Name(const PrintedColumn& column);
  void Account(const AccountName& account);
  /// Prints the name of a character set, collation or engine, quoting it only if necessary.
  void Word(std::string_view name);
  void Names(const List<std::string_view>& names);
  void NamesInParentheses(const List<std::string_view>& names);
  void TableNames(const List<TableName>& names);
  void Accounts(const List<AccountName>& accounts);
  void GuardStack() const;
  /// Calls `print` for each item, and prints `separator` between the items.
  template <typename Items, typename Function>
  void Separated(const Items& items, std::string_view separator, Function print) {
    bool first = true;
    for (const auto& item : items) {
      if (!first) Text(separator);
      first = false;
      print(item);
    }
  }
  void Expressions(const List<Expression*>& items, std::string_view separator = ",");

  void PrintLiteral(const Literal& literal);
  void PrintBinary(const Binary& binary);
  void PrintCase(const Case& node);
  void PrintCall(const FunctionCall& call);
  void PrintAggregate(const AggregateCall& call);
  void PrintWindow(const WindowSpecification& window);
  void PrintFrameBound(const FrameBound& bound);
  void PrintCast(const Cast& cast);
  void PrintCastType(const TypeSyntax& type);
  void PrintTrim(const Trim& trim);
  void PrintMatch(const MatchAgainst& match);
  /// Prints an ON EMPTY or ON ERROR clause. `event` is the word after ON.
  void PrintJsonFallback(const JsonFallback& fallback, std::string_view event);
  void PrintJsonValue(const JsonValue& value);
  void PrintSystemVariable(const SystemVariable& variable);
  void PrintBinaryOperands(const Binary& binary, std::string_view word);
  void PrintSubquery(const QueryExpression& query);

  // condition.cc
  /// Prints an expression that is used as a boolean. `is_filter` is true in WHERE, HAVING and ON,
  /// where an unknown result is equivalent to false.
  void PrintCondition(const Expression& condition, bool is_filter);
  /// Prints the negation of `condition`.
  void PrintNegated(const Expression& condition, bool is_filter);
  void PrintLogical(const Logical& logical, bool is_filter, bool negated);
  void PrintOperands(const Logical& logical, bool is_and, bool is_filter, bool negated);
  void PrintXor(const Binary& binary, bool negated);
  void PrintIsTest(const IsTest& test);
  /// Prints only the IS [NOT] ... part of the test, without its operand.
  void PrintTest(const IsTest& test);
  /// Prints a predicate such as EXISTS or IN (SELECT ...) without enclosing parentheses, as MySQL
  /// does where no other operator can bind to it. Returns false, having printed nothing, for any
  /// other expression.
  bool PrintUnparenthesized(const Expression& expression);

  void PrintWith(bool recursive, const List<CommonTableExpression*>& with);
  void Print(const QueryBody& body);
  /// Prints an operand of a set operation. If `group` is true, a nested set operation is
  /// parenthesized.
  void PrintOperand(const QueryBody& body, bool group);
  void PrintSelect(const QuerySpecification& select);
  void PrintSelectOptions(const QuerySpecification& select);
  void PrintItem(const QuerySpecification& select, const SelectItem& item);
  void PrintOrder(const List<OrderItem>& order);
  void PrintQueryOrder(const QueryExpression& query);
  /// Prints the select item called `name` as an ORDER BY expression. Returns false, having printed
  /// nothing, if there is no such item or its alias must be printed instead.
  bool PrintOrderedItem(const QueryExpression& query, std::string_view name);
  void PrintLimit(const Limit& limit);
  void PrintLocking(const LockingClause& clause);
  void PrintInto(const SelectInto& into);
  void PrintFileFormat(const FileFormat& format);
  void Print(const TableReference& table);
  void PrintBase(const BaseTable& table);
  void PrintJoin(const JoinTable& join);
  void PrintDerived(const DerivedTable& derived);
  void PrintJsonTable(const JsonTable& table);
  void PrintJsonColumns(const List<JsonTableColumn*>& columns);
  /// Prints `open`, the row's items and a closing parenthesis.
  void PrintRow(const RowExpression& row, std::string_view open);

  void PrintInsert(const InsertStatement& insert);
  void PrintUpdate(const UpdateStatement& update);
  void PrintDelete(const DeleteStatement& remove);
  void PrintLoad(const LoadDataStatement& load);
  void PrintAssignments(const List<Assignment>& assignments);
  /// Prints a transaction statement. Returns false for any other kind of statement.
  bool PrintTransaction(const Statement& statement);
  bool PrintPrepared(const Statement& statement);
  void PrintXa(const XaStatement& xa);
  // trigger.cc
  void PrintHandler(const HandlerStatement& handler);
  void PrintTrigger(const CreateTriggerStatement& trigger);
  void PrintSchedule(const EventSchedule& schedule);
  void PrintEvent(const EventStatement& event);
  void PrintChain(YesNo chain, YesNo release);
  /// Prints a DDL statement. Returns false for any other kind of statement.
  bool PrintDefinition(const Statement& statement);
  void PrintCreateTable(const CreateTableStatement& create);
  void PrintDatabaseOptions(const DatabaseOptions& options);
  void PrintCheck(const CheckConstraint& check);
  void PrintReference(const ForeignKeyReference& reference);
  void PrintKeyParts(const List<KeyPart>& parts);
  void PrintTableOption(const TableOption& option);
  void PrintPartition(const PartitionDefinition& partition, bool sub);
  void PrintPartitions(const List<PartitionDefinition*>& definitions);
  void PrintAlterTable(const AlterTableStatement& alter);
  void PrintAlterItem(const AlterItem& item);
  void PrintAlgorithmAndLock(DdlAlgorithm algorithm, DdlLock lock, std::string_view separator);
  void PrintView(const CreateViewStatement& view);
  bool PrintAdministration(const Statement& statement);
  void PrintSet(const SetVariablesStatement& set);
  void PrintReplica(const ReplicaStatement& statement);
  void PrintReplicaItems(const ReplicaOption& option);
  void PrintShow(const ShowStatement& show);
  void PrintMaintain(const MaintainTableStatement& maintain);
  void PrintFlush(const FlushStatement& flush);
  bool PrintUserStatement(const Statement& statement);
  void PrintAuth(const AuthOption& auth);
  void PrintUserOptions(const UserOptions& options);
  void PrintPrivileges(const List<PrivilegeItem>& items, bool roles);
  void PrintGrantLevel(GrantObject object, GrantLevel level, const TableName& name);

  PrintOptions options_;
  std::string out_;
  /// True inside a subquery that is used as an expression, where select items are printed without
  /// their generated aliases.
  bool in_expression_ = false;
  const QueryBody* exists_body_ =
      nullptr;  // The body of the EXISTS subquery being printed, or null.
};

}  // namespace sixfold::sql
