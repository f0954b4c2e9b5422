// The recursive-descent parser that implements parser.h. Its methods are defined by topic in the
// files of this directory.
#pragma once

#include <array>
#include <string_view>

#include "core/engine/sql/ast/ast.h"
#include "core/engine/sql/lexer.h"
#include "core/engine/sql/parser.h"
#include "core/engine/types/error/tree_depth.h"

namespace sixfold::sql {

class HintPlacer;
class ProgramScope;
struct ReplicaOption;
struct ReplicaStatement;

/// Parses one statement, expression or query. Each Parse method starts at the current token and
/// returns with the first token that it did not consume as the current token. Errors are thrown as
/// SqlError; see parser.h.
class Parser {
 public:
  Parser(std::string_view text, const ParseOptions& options, Arena* arena);

  /// Parses the first statement of the text. Implements Parse().
  ParseResult ParseOne();
  /// Returns a statement that does nothing, for a text that consists only of comments. Throws
  /// ER_EMPTY_QUERY (1065) if there is no comment either.
  ParseResult EmptyStatement();
  /// Parses the entire text as one expression.
  Expression* ParseWholeExpression();
  /// Parses the entire text as one query.
  QueryExpression* ParseWholeQuery();

 private:
  using K = Keyword;
  using T = TokenType;
  /// The content of parentheses in an expression. Exactly one member is set.
  struct ExpressionOrQuery {
    Expression* expression = nullptr;
    QueryExpression* query = nullptr;
  };
  /// The content of parentheses in a FROM clause. Exactly one member is set.
  struct TableOrQuery {
    TableReference* table = nullptr;
    QueryExpression* query = nullptr;
  };
  struct Interval {
    Expression* amount = nullptr;
    IntervalUnit unit = IntervalUnit::kDay;
  };

  // --- tokens (parser.cc)
  bool Is(T type) const { return token_.type == type; }
  bool Is(K keyword) const { return token_.keyword == keyword; }
  /// Returns the token `distance` positions after the current one. `distance` is at most 8.
  const Token& Peek(size_t distance);
  bool PeekIs(size_t distance, T type) { return Peek(distance).type == type; }
  bool PeekIs(size_t distance, K keyword) { return Peek(distance).keyword == keyword; }
  void Advance();
  /// Consumes the given token or tokens if they come next, and returns true if it did.
  bool Accept(T type);
  bool Accept(K keyword);
  bool Accept(K first, K second);
  /// Consumes the given token or tokens. Throws ER_PARSE_ERROR (1064) if they do not come next.
  void Expect(T type);
  void Expect(K keyword);
  void Expect(K first, K second);
  /// Throws ER_PARSE_ERROR (1064) at the current token. A nonempty `what` replaces the standard
  /// message.
  [[noreturn]] void SyntaxError(std::string_view what = {}) const;
  [[noreturn]] void SyntaxErrorAt(uint32_t begin, std::string_view what = {}) const;
  /// Throws ER_PARSE_ERROR (1064) at the current token if the dialect lacks `syntax`, which names a
  /// row in the table of version differences.
  void RequireSyntax(std::string_view syntax) const;
  /// Enters one level of recursion. Throws ER_STACK_OVERRUN_NEED_MORE (1436) if it is too deep.
  [[nodiscard]] TreeDepth::Scope Descend() { return {&depth_, 1, pending_ != nullptr}; }
  /// Tracks the tree depth of a chain of operators such as a + b + c. The caller calls
  /// `depth_.AddParents()` for each operator.
  [[nodiscard]] TreeDepth::Scope BeginChain() { return {&depth_, 0, pending_ != nullptr}; }
  bool AtEnd() const { return Is(T::kEnd) || Is(T::kSemicolon); }
  std::string_view TextBetween(uint32_t begin, uint32_t end) const;

  /// Allocates a node whose span starts at the current token.
  template <typename Node>
  Node* New() {
    Node* node = arena_->New<Node>();
    if constexpr (requires { node->span; }) node->span.begin = token_.begin;
    return node;
  }
  /// Ends the span of `node` at the last consumed token, and returns `node`.
  template <typename Node>
  Node* Finish(Node* node) {
    node->span.end = previous_end_;
    return node;
  }
  template <typename Item>
  void Add(List<Item>* list, Item item) {
    list->Add(arena_, item);
  }

  // --- warnings about deprecated syntax (deprecated_syntax.cc)
  void Warn(ErrorCode code, std::string_view message);
  /// Warns that `what` is deprecated in favor of `replacement`.
  void WarnReplaced(std::string_view what, std::string_view replacement);
  /// Warns that `what` is deprecated, and appends `advice` to the message.
  void WarnDeprecated(ErrorCode code, std::string_view what, std::string_view advice = {});
  /// Warns if the character set is deprecated, and returns `name` unchanged.
  std::string_view WarnIfDeprecatedCharset(std::string_view name);
  /// Warns if the collation is deprecated, and returns `name` unchanged.
  std::string_view WarnIfDeprecatedCollation(std::string_view name);
  void WarnDeprecatedNational();
  void WarnIfDeprecatedNumeric(const TypeSyntax& type, bool is_unsigned);
  void WarnDeprecatedZerofill();
  void WarnIfLeadingDollar();
  void WarnDeprecatedInnerInto();
  void WarnIfDeprecatedVariable(std::string_view name);

  // --- identifiers and other small elements (names.cc)
  bool IsIdentifier(const Token& token) const;
  bool IsIdentifier() const { return IsIdentifier(token_); }
  bool IsIdentifierOrString() const { return IsIdentifier() || Is(T::kString); }
  std::string_view Identifier();
  std::string_view IdentifierOrString();
  /// Parses an identifier or any keyword, including a reserved one.
  std::string_view AnyWord();
  std::string_view String();
  std::string_view OptionalAlias();
  uint64_t UnsignedInteger();
  /// Parses a number and drops its fraction.
  uint64_t TruncatedNumber();
  std::string_view Lower(std::string_view text);
  std::string_view Upper(std::string_view text);
  std::string_view CharsetName();
  std::string_view CollationName();
  /// Returns the name of a database, table or table alias in the letter case that the options
  /// select. All such names pass through this function.
  std::string_view TableNameCase(std::string_view name);
  /// Parses the name of a database, table or table alias.
  std::string_view TableIdentifier() { return TableNameCase(Identifier()); }
  /// Parses the name of a table or view.
  TableName QualifiedName();
  /// Parses the name of a routine, trigger or event, which keeps its letter case.
  TableName ProgramName();
  /// Parses a table name that may be followed by `.*`, as in a multiple-table DELETE.
  TableName QualifiedNameWithStar();
  List<std::string_view> NameList();
  AccountName Account();
  List<AccountName> AccountList();
  ColumnReference* Column();
  bool AcceptIfExists();
  bool AcceptIfNotExists();
  void SkipEqual() { Accept(T::kEqual); }
  YesNo OptionalChain();
  YesNo OptionalRelease();

  // --- expressions (expression.cc, primary.cc)
  Expression* ParseExpr();
  /// Parses the rest of an expression whose first operand, `primary`, has already been parsed.
  Expression* ParseExprFrom(Expression* primary);
  Expression* ParseXor();
  Expression* ParseAnd();
  Expression* ParseNot();
  Expression* ParseTruthTest();
  Expression* ParseComparison();
  Expression* ParsePredicate();
  Expression* ParseNegatablePredicate(Expression* operand, bool negated);
  Expression* ParseInTail(Expression* operand, bool negated);
  /// Parses bitwise and arithmetic operators whose precedence is at least `lowest`.
  Expression* ParseBitExpr(int lowest);
  Expression* ParseSimpleExpr();
  Expression* ParseUnary();
  Expression* ParsePostfix();
  Expression* ParsePrimary();
  Expression* ParseParenthesized();
  ExpressionOrQuery ParseExpressionOrQuery();
  Expression* FinishParenthesized(ExpressionOrQuery inner, uint32_t begin);
  QueryExpression* ParseParenthesizedSubquery();
  Expression* MakeSubquery(QueryExpression* query, uint32_t begin);
  Expression* MakeBinary(BinaryOperator op, Expression* left, Expression* right);
  Expression* MakeNot(Expression* operand, uint32_t begin);
  Expression* MakeDateArithmetic(Expression* date, const Interval& interval, bool subtract);
  FunctionCall* MakeCall(std::string_view name, std::initializer_list<Expression*> arguments,
                         uint32_t begin);
  Expression* ParseCase();
  /// Throws ER_VIEW_SELECT_VARIABLE (1351) inside a view definition.
  void RequireVariablesAllowed() const;
  std::string_view UserVariableName();
  /// Throws ER_ILLEGAL_USER_VAR (3061) if the name is empty.
  static void RequireAssignable(std::string_view user_variable);
  Expression* ParseVariableAssignmentOrUse();
  Expression* ParseSystemVariable();
  Expression* ParseOdbcEscape();
  Expression* ParseIntervalPrimary();
  /// Parses `INTERVAL amount unit` into `*interval` and returns true, or parses the function
  /// INTERVAL(n, ...) into `*call` and returns false.
  bool ParseIntervalOrCall(Interval* interval, Expression** call);
  IntervalUnit ParseIntervalUnit();
  /// Parses an interval unit that is not composite, such as DAY but not DAY_HOUR.
  IntervalUnit ParseSimpleUnit();
  bool IsIntervalUnit() const;
  List<Expression*> ParseExpressionList();
  bool IsComparisonOperator() const;

  // --- literals (literal.cc)
  Literal* ParseStringLiteral();
  Literal* ParseNumber();
  /// Returns a Parameter if ParseOptions::parameterized lists `literal`, or else `literal` itself.
  Expression* MaybeParameterize(Literal* literal);
  Literal* ParseLiteralWithIntroducer();
  Literal* ParseHexOrBit();
  Literal* MakeKeywordLiteral(LiteralType type);
  Expression* ParseTemporalLiteral(LiteralType type);

  // --- functions (function.cc, special_call.cc, aggregate.cc)
  Expression* ParseKeywordPrimary();
  Expression* ParseFunctionKeyword(K keyword);
  Expression* ParseNameOrCall();
  Expression* ParseGenericCall(std::string_view schema, std::string_view name, uint32_t begin);
  /// Parses keyword(arguments) as a call of the function named `canonical`.
  Expression* ParseSimpleCall(std::string_view canonical);
  /// Parses a function such as NOW() or CURRENT_TIMESTAMP, whose parentheses may be optional.
  Expression* ParseNowLike(std::string_view canonical, bool parentheses_required);
  Expression* ParseCast();
  Expression* ParseConvert();
  Expression* ParseExtract();
  Expression* ParseTrim();
  Expression* ParseSubstring();
  Expression* ParsePosition();
  Expression* ParseCharCall();
  /// If `days_by_default` is true, accepts a number of days instead of an INTERVAL, as in
  /// ADDDATE(d, n).
  Expression* ParseDateAdd(bool subtract, bool days_by_default);
  Expression* ParseTimestampAdd();
  Expression* ParseTimestampDiff();
  Expression* ParseGetFormat();
  Expression* ParseWeightString();
  Expression* ParseMatch();
  Expression* ParseJsonValue();
  JsonFallback ParseJsonFallback();
  void ParseJsonFallbacks(JsonFallback* on_empty, JsonFallback* on_error);
  Expression* ParseAggregate(AggregateFunction function);
  void ParseAggregateArguments(AggregateCall* call);
  Expression* ParseGroupConcat();
  Expression* ParseWindowFunction(AggregateFunction function);
  void ParseWindowArguments(AggregateCall* call);
  /// Parses an integer that is the same for all rows: a literal, a parameter or a variable.
  Expression* ParseStableInteger();
  void ParseOver(AggregateCall* call);
  WindowSpecification* ParseWindowSpecification();
  void ParseFrame(WindowSpecification* window);
  FrameBound ParseFrameBound();
  TypeSyntax ParseCastType();

  // --- queries (select.cc, table.cc)
  bool StartsQuery();
  /// Returns true if the current token can follow a parenthesized query within a larger query.
  bool ContinuesQuery() const;
  QueryExpression* ParseQuery();
  /// Parses the rest of a query whose first operand, `first`, has already been parsed.
  QueryExpression* ParseQueryFrom(QueryBody* first);
  void ParseQueryTail(QueryExpression* query, QueryBody* first);
  void ParseWith(bool* recursive, List<CommonTableExpression*>* with);
  QueryBody* ParseUnion(QueryExpression* query, QueryBody* first);
  QueryBody* ParseIntersect(QueryExpression* query, QueryBody* first);
  QueryBody* ParseQueryPrimary(QueryExpression* query);
  QueryBody* UnwrapParenthesized(QueryExpression* inner, uint32_t begin);
  QueryBody* ParseSpecification(QueryExpression* query);
  void ParseSelectOptions(QuerySpecification* select);
  SelectItem ParseSelectItem();
  std::string_view DefaultItemName(const Expression& expression, uint32_t begin);
  QueryBody* ParseValuesBody();
  List<OrderItem> ParseOrderList();
  void ParseLimit(Limit* limit);
  Expression* ParseLimitOption();
  LockingClause ParseLocking();
  void ParseInto(SelectInto* into);
  void RejectInto(const QueryExpression& subquery) const;
  void RejectIntoBeforeSetOperator(const QueryExpression& query, const QueryBody& left) const;
  /// Moves an INTO clause from the last operand of a set operation to the whole query.
  void HoistIntoFromLastOperand(QueryExpression* query);
  void ParseOutfile(SelectInto* into);
  void ParseS3OutfileOptions(S3OutfileOptions* options, FileFormat* format);
  void ParseFileFormat(FileFormat* format);
  RowExpression* ParseValueRow();

  TableReference* ParseTableList();
  TableReference* ParseTableListFrom(TableReference* first);
  TableReference* ParseJoins(TableReference* left);
  TableReference* ParseJoinTail(TableReference* left, JoinTable* join);
  TableReference* ParseTableFactor();
  TableReference* ParseParenthesizedTable();
  TableOrQuery ParseTableOrQuery();
  TableReference* ParseDerived(QueryExpression* query, bool lateral, uint32_t begin);
  BaseTable* ParseBaseTable();
  bool StartsAsOf() { return Is(K::kAs) && PeekIs(1, K::kOf); }
  /// Parses AS OF TIMESTAMP and returns its expression, or returns null if the clause is absent.
  Expression* ParseOptionalAsOf();
  void ParseIndexHints(BaseTable* table);
  TableReference* ParseJsonTable();
  List<JsonTableColumn*> ParseJsonColumns();
  JsonTableColumn* ParseJsonColumn();

  // --- DML statements (dml.cc)
  Statement* ParseSelectStatement();
  Statement* ParseInsert(bool replace);
  void ParseInsertSource(InsertStatement* insert);
  Statement* ParseUpdate();
  Statement* ParseDelete();
  void ParseWithStatement(Statement** statement);
  Statement* ParseLoadData();
  Statement* ParseCall();
  Statement* ParseDo();
  Statement* ParseHandler();
  void ParseHandlerRead(HandlerStatement* handler);
  Assignment ParseAssignment();
  List<Assignment> ParseAssignments();

  // --- transactions, prepared statements (transaction.cc)
  Statement* ParseStartTransaction();
  Statement* ParseBegin();
  Statement* ParseCommit();
  Statement* ParseRollback();
  Statement* ParseRelease();
  Statement* ParseLock();
  Statement* ParseUnlock();
  Statement* ParsePurge();
  Statement* ParseReset();
  Statement* ParseXa();
  void ParseXid(XaStatement* xa);
  Statement* ParseSetTransaction(VariableScope scope);
  Statement* ParsePrepare();
  Statement* ParseExecute();
  Statement* ParseDeallocate();
  std::string_view ConditionItemName();
  Statement* ParseSignal(bool resignal);
  Statement* ParseGetDiagnostics();

  // --- DDL statements (type.cc, create_table.cc, alter.cc, ddl.cc, partition.cc)
  TypeSyntax ParseType();
  void ParseTypeLength(TypeSyntax* type);
  void ParseTypeDecimals(TypeSyntax* type);
  void ParseNumericAttributes(TypeSyntax* type);
  void ParseCharsetAttributes(TypeSyntax* type);
  bool ParseCharacterType(TypeSyntax* type);
  ColumnDefinition* ParseColumnDefinition();
  void ParseColumnBody(ColumnDefinition* column);
  bool ParseColumnAttribute(ColumnDefinition* column);
  bool ParseColumnPhysicalAttribute(ColumnDefinition* column);
  void ParseGenerated(ColumnDefinition* column);
  Expression* ParseDefaultValue(bool* is_expression);
  bool ParseTableConstraint(List<KeyDefinition*>* keys, List<CheckConstraint*>* checks);
  KeyDefinition* ParseKeyBody(KeyDefinition* key);
  List<KeyPart> ParseKeyParts();
  void ParseKeyUsing(KeyDefinition* key);
  void ParseKeyOptions(KeyDefinition* key);
  bool ParseKeyOption(KeyDefinition* key);
  KeyAlgorithm ParseKeyAlgorithm();
  CheckConstraint* ParseCheck(std::string_view name);
  ForeignKeyReference* ParseReferences();
  ReferenceAction ParseReferenceAction();
  bool ParseTableOption(TableOption* option);
  void ParseCreateTableBody(CreateTableStatement* create);
  Statement* ParseCreateTable(bool temporary);
  Statement* ParseCreate();
  Statement* ParseCreateDatabase();
  DatabaseOptions ParseDatabaseOptions();
  Statement* ParseCreateIndex(KeyType type);
  bool ParseAlgorithmOrLock(DdlAlgorithm* algorithm, DdlLock* lock);
  /// Parses CREATE or ALTER of a view, routine, trigger or event, starting at the prefix clauses OR
  /// REPLACE, ALGORITHM, DEFINER and SQL SECURITY. It collects these clauses in a
  /// CreateViewStatement, which other methods receive as `prefix`.
  Statement* ParseCreateWithPrefix(bool alter = false);
  Statement* ParseCreateView(CreateViewStatement* view);
  Statement* ParseCreateRoutine(RoutineKind kind, CreateViewStatement* prefix, uint32_t begin);

  // --- stored programs (program.cc, compound.cc)
  Statement* ParseStoredRoutine(CreateRoutineStatement* routine);
  void ParseRoutineParameters(Program* program);
  TypeSyntax ParseVariableType();
  void ParseCharacteristics(RoutineCharacteristics* out);
  bool ParseDataAccess(RoutineCharacteristics* out);
  void ParseProgramBody(Program* program);
  /// Parses the ALIAS clause of a function if it comes next, and returns true if it did
  /// (model_alias.cc). Throws ER_WRONG_VALUE (1525) if an option has an invalid value.
  bool ParseModelAlias(Program* program);
  std::string_view TextWithoutVersionMarkers(uint32_t begin, uint32_t end) const;
  /// Parses an ordinary SQL statement in the body of a stored program.
  Statement* ParsePlainStatement();
  void RequireNoRoutineDefinition();
  Parameter* ResolveLocalVariable(std::string_view name, uint32_t begin);
  /// Appends the local variables that the XPath of ExtractValue() or UpdateXML() names to the
  /// call's arguments.
  void AddXPathVariables(FunctionCall* call);
  Parameter* ResolveTriggerColumn(const ColumnReference& name);
  Expression* ParseVariableTarget();
  DoStatement* MakeValueStatement(Expression* expression);
  Statement* ParseProgramStatement();
  bool EndsStatementList() const;
  List<Statement*> ParseStatementList();
  void ParseEndLabel(std::string_view label);
  Statement* ParseBlock(std::string_view label);
  Statement* ParseLoop(std::string_view label);
  Statement* ParseIf();
  Statement* ParseCaseStatement();
  Statement* ParseCursorStatement();
  void ParseDeclarations(BlockStatement* block);
  void ParseVariableDeclaration(BlockStatement* block);
  void ParseCursorDeclaration();
  void ParseHandlerDeclaration(BlockStatement* block);
  ConditionValue ParseHandledCondition();
  ConditionValue ParseConditionValue();
  std::string_view ParseSqlState();
  void SkipRoutineBody();
  // --- triggers and events (trigger.cc)
  const Program* ParseTriggerOrEventBody(RoutineKind kind);
  Statement* ParseCreateTrigger(const CreateViewStatement& prefix);
  Statement* ParseEvent(const CreateViewStatement& prefix, bool alter);
  void ParseEventSchedule(EventSchedule* schedule);
  EventStatus OptionalEventStatus();

  // --- DROP, TRUNCATE, RENAME and ALTER (ddl.cc, alter.cc, alter_system.cc, partition.cc)
  Statement* ParseDrop();
  Statement* ParseDropTable(bool temporary);
  Statement* ParseDropIndex();
  Statement* ParseDropRoutine(RoutineKind kind);
  Statement* ParseTruncate();
  Statement* ParseRename();
  Statement* ParseAlter();
  Statement* ParseAlterDatabase();
  Statement* ParseAlterTable();
  void ParseAlterItem(AlterTableStatement* alter);
  void ParseAlterAdd(AlterItem* item);
  void ParseAlterDrop(AlterItem* item);
  void ParseAlterAlter(AlterItem* item);
  void ParseAlterRename(AlterItem* item);
  bool ParseAlterPartition(AlterItem* item);
  void ParseColumnPosition(AlterItem* item);
  Statement* ParseAlterRoutine(RoutineKind kind);
  Statement* ParseAlterSystem();
  void ParseDiskFault(AlterSystemStatement* alter);
  double ParseFaultNumber();
  bool IsFaultUnit() const;
  /// Parses a number of partitions or subpartitions. Throws ER_NO_PARTS_ERROR (1504) if it is 0.
  uint64_t ParsePartitionCount(std::string_view what);
  PartitionClause* ParsePartitionBy();
  void ParsePartitionMethod(PartitionClause* clause);
  List<PartitionDefinition*> ParsePartitionDefinitions();
  PartitionDefinition* ParsePartitionDefinition(bool sub);
  bool ParsePartitionOption(PartitionDefinition* definition);
  RowExpression* ParsePartitionValue(bool tuple, bool less_than);
  void ParsePartitionNames(AlterItem* item);
  Statement* Unsupported(std::string_view what);
  // reference_system.cc
  Statement* ParseReferenceSystem(bool drop, bool or_replace);
  bool ParseReferenceSystemAttribute(ReferenceSystemStatement* statement);
  // tablespace.cc
  uint64_t ParseByteSize();
  Statement* ParseTablespace(TablespaceAction action);
  void ParseTablespaceFile(TablespaceStatement* statement);
  void ParseTablespaceChange(TablespaceStatement* statement);
  void ParseTablespaceOptions(TablespaceOptions* options);
  bool ParseTablespaceOption(TablespaceOptions* options);

  // --- replication from an external source (replica.cc)
  Statement* ParseChangeReplication();
  Statement* ParseReplicaControl();
  void ParseReplicaThreads(ReplicaStatement* control);
  void ParseReplicaOptions(ReplicaStatement* statement);
  void ParseReplicaItems(ReplicaOption* option);
  /// Parses an optional FOR CHANNEL clause and returns the name, or an empty string.
  std::string_view ParseChannel();

  // --- administration (set.cc, show.cc, admin.cc, user.cc)
  Statement* ParseSet();
  void ParseSetItem(SetVariablesStatement* set, VariableScope* scope);
  bool ParseScope(VariableScope* scope);
  Expression* ParseSetValue();
  Statement* ParseInstall();
  void ParseSetVariableName(SetItem* item);
  Statement* ParseSetPassword();
  Statement* ParseSetRole();
  RoleChoice ParseRoleChoice(List<AccountName>* roles);
  Statement* ParseShow();
  bool ParseShowPlain(ShowStatement* show);
  bool ParseShowNamed(ShowStatement* show);
  void ParseShowCreate(ShowStatement* show);
  void ParseShowProfile(ShowStatement* show);
  std::string_view ParseProfileType();
  void ParseShowFilter(ShowStatement* show);
  void ParseShowTable(ShowStatement* show);
  void ParseShowSchema(ShowStatement* show);
  Statement* ParseDescribe();
  void ParseExplainInto(ExplainStatement* explain);
  Statement* ParseExplainTail(ExplainStatement* explain);
  Statement* ParseUse();
  Statement* ParseKill();
  Statement* ParseFlush();
  void ParseFlushTables(FlushStatement* flush);
  Statement* ParseMaintain(MaintainKind kind);
  void ParseHistogramUpdateMode();
  Statement* ParseHelp();
  Statement* ParseCreateUser();
  Statement* ParseAlterUser();
  Statement* ParseDropUser();
  Statement* ParseCreateRole();
  Statement* ParseDropRole();
  UserSpecification ParseUserSpecification();
  bool ParseAuth(AuthOption* auth);
  void ParseUserOptions(UserOptions* options);
  bool ParseUserOption(UserOptions* options);
  void ParsePasswordOption(UserOptions* options);
  void ParseTlsRequirement(UserOptions* options);
  Statement* ParseGrant();
  Statement* ParseRevoke();
  bool ParsePrivilege(PrivilegeItem* item);
  void ParsePrivilegeList(List<PrivilegeItem>* items, bool* roles);
  void ParseGrantLevel(GrantObject* object, GrantLevel* level, TableName* name);

  Statement* ParseStatement();
  Statement* ParseHintedStatement();
  Statement* ParseStatementByKeyword();

  Lexer lexer_;
  ParseOptions options_;
  Arena* arena_;
  /// The current token.
  Token token_;
  /// A ring buffer of the tokens that Peek() has read ahead.
  std::array<Token, 8> ahead_;
  size_t ahead_begin_ = 0;
  size_t ahead_count_ = 0;
  /// The end offset of the last consumed token.
  uint32_t previous_end_ = 0;
  /// The last name that TableNameCase() has converted, as it was written.
  std::string_view written_name_;
  /// The number of parameters parsed so far.
  uint32_t parameters_ = 0;
  TreeDepth depth_;
  List<ParseWarning> warnings_;
  bool has_locking_clause_ = false;
  /// A primary expression that was parsed before it was known to start a larger expression. The
  /// next call of ParsePrimary() returns it.
  Expression* pending_ = nullptr;
  /// False inside a view definition.
  bool allows_variables_ = true;
  /// The scope of the stored program being parsed, or null outside one.
  ProgramScope* program_ = nullptr;
  /// True if the text may contain "/*+". If false, hint processing is skipped.
  bool may_have_hints_;
  /// The hint placer of the innermost statement being parsed, or null if the text has no hints.
  HintPlacer* hints_ = nullptr;
};

}  // namespace sixfold::sql
