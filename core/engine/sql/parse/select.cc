// Parses queries: WITH, SELECT, set operations, ORDER BY, LIMIT, locking clauses and INTO.
#include <bit>
#include <span>
#include <vector>

#include "core/engine/sql/hint_placer.h"
#include "core/engine/sql/parse/grammar.h"
#include "core/engine/sql/program_scope.h"
#include "core/engine/types/error/error_codes.h"
#include "core/engine/types/error/sql_error.h"

namespace sixfold::sql {

namespace {

/// Up to this many equal UNION operators in a row stay a left-deep chain.
constexpr size_t kMaxUnbalancedUnions = 64;

/// Links `nodes` into a balanced tree over `operands`, which has one element more.
QueryBody* LinkBalanced(std::span<SetOperation* const> nodes,
                        std::span<QueryBody* const> operands) {
  if (nodes.empty()) return operands[0];
  const size_t middle = nodes.size() / 2;
  SetOperation* root = nodes[middle];
  root->left = LinkBalanced(nodes.first(middle), operands.first(middle + 1));
  root->right = LinkBalanced(nodes.subspan(middle + 1), operands.subspan(middle + 1));
  root->span = {root->left->span.begin, root->right->span.end};
  return root;
}

/// Takes a left-deep chain of equal operators, innermost first, and returns the levels it adds to
/// the tree. UNION is associative, so a long chain of it is balanced: its depth is then
/// logarithmic, and so is the number of operators that a row passes. The last operand stays the
/// right child of the root, where INTO, locking clauses and recursion look for it.
size_t BalanceUnions(std::span<SetOperation* const> chain) {
  if (chain.size() <= kMaxUnbalancedUnions || chain[0]->op != SetOperator::kUnion)
    return chain.size();
  const auto inner = chain.first(chain.size() - 1);
  std::vector<QueryBody*> operands{inner[0]->left};
  for (const SetOperation* node : inner) operands.push_back(node->right);
  chain.back()->left = LinkBalanced(inner, operands);
  return std::bit_width(inner.size()) + 1;
}

}  // namespace

bool Parser::StartsQuery() {
  switch (token_.keyword) {
    case K::kSelect:
    case K::kWith:
    case K::kTable:
      return true;
    case K::kValues:
      return PeekIs(1, K::kRow);
    default:
      return false;
  }
}

// Returns true if the current token can follow a parenthesized query within a larger query.
bool Parser::ContinuesQuery() const {
  switch (token_.keyword) {
    case K::kUnion:
    case K::kIntersect:
    case K::kExcept:
    case K::kOrder:
    case K::kLimit:
      return true;
    default:
      return false;
  }
}

QueryExpression* Parser::ParseQuery() {
  const auto level = Descend();
  QueryExpression* query = New<QueryExpression>();
  if (Is(K::kWith)) ParseWith(&query->recursive, &query->with);
  ParseQueryTail(query, nullptr);
  return query;
}

// Parses the rest of a query whose first operand, the parenthesized query `first`, has already been
// parsed.
QueryExpression* Parser::ParseQueryFrom(QueryBody* first) {
  QueryExpression* query = arena_->New<QueryExpression>();
  query->span.begin = first->span.begin;
  ParseQueryTail(query, first);
  return query;
}

void Parser::ParseQueryTail(QueryExpression* query, QueryBody* first) {
  query->body = ParseUnion(query, first);
  if (Is(K::kOrder)) {
    Expect(K::kOrder, K::kBy);
    query->order_by = ParseOrderList();
  }
  if (Accept(K::kLimit)) {
    query->has_limit = true;
    ParseLimit(&query->limit);
  }
  if (Is(K::kInto)) {
    ParseInto(&query->into);
    if (Is(K::kFor) || Is(K::kLock)) WarnDeprecatedInnerInto();
  }
  while (Is(K::kFor) || (Is(K::kLock) && PeekIs(1, K::kIn))) {
    Add(&query->locking, ParseLocking());
  }
  if (Is(K::kInto)) ParseInto(&query->into);
  HoistIntoFromLastOperand(query);
  Finish(query);
}

// Moves an INTO clause from the last operand of a set operation to the whole query, because SELECT
// ... UNION (SELECT ... INTO @x) stores the result of the UNION. Warns that this position of INTO
// is deprecated.
void Parser::HoistIntoFromLastOperand(QueryExpression* query) {
  const auto* operation = TryAs<SetOperation>(query->body);
  if (operation == nullptr) return;
  if (const auto* part = TryAs<ParenthesizedQuery>(operation->right)) {
    const SelectInto into = part->query->into;
    if (into.kind == IntoKind::kNone) return;
    if (!into.after_select_list || query->into.kind != IntoKind::kNone) SyntaxErrorAt(into.begin);
    query->into = into;
    part->query->into = {};
    return WarnDeprecatedInnerInto();
  }
  const auto* last = TryAs<QuerySpecification>(operation->right);
  const bool before_from = last != nullptr && (last->from != nullptr || last->from_dual);
  if (query->into.after_select_list && (before_from || !query->locking.empty()))
    WarnDeprecatedInnerInto();
}

// Throws if an INTO clause precedes a set operator. `left` is the operator's left operand.
void Parser::RejectIntoBeforeSetOperator(const QueryExpression& query,
                                         const QueryBody& left) const {
  RejectInto(query);
  if (const auto* part = TryAs<ParenthesizedQuery>(&left)) RejectInto(*part->query);
}

void Parser::ParseWith(bool* recursive, List<CommonTableExpression*>* with) {
  Expect(K::kWith);
  *recursive = Accept(K::kRecursive);
  do {
    CommonTableExpression* cte = arena_->New<CommonTableExpression>();
    cte->name = TableIdentifier();
    if (Accept(T::kLeftParen)) {
      cte->columns = NameList();
      Expect(T::kRightParen);
    }
    Expect(K::kAs);
    Expect(T::kLeftParen);
    cte->query = ParseQuery();
    RejectInto(*cte->query);
    Expect(T::kRightParen);
    Add(with, cte);
  } while (Accept(T::kComma));
}

// Parses UNION and EXCEPT, which associate to the left. INTERSECT has higher precedence.
QueryBody* Parser::ParseUnion(QueryExpression* query, QueryBody* first) {
  const TreeDepth::Scope subtree(&depth_, 0, /*adopts=*/first != nullptr);
  QueryBody* left = ParseIntersect(query, first);
  std::vector<SetOperation*> chain;  // The current run of identical operators.
  while (Is(K::kUnion) || Is(K::kExcept)) {
    RejectIntoBeforeSetOperator(*query, *left);
    SetOperation* node = arena_->New<SetOperation>();
    node->span.begin = left->span.begin;
    node->op = Is(K::kUnion) ? SetOperator::kUnion : SetOperator::kExcept;
    Advance();
    node->all = Accept(K::kAll);
    if (!node->all) Accept(K::kDistinct);
    if (!chain.empty() && (chain[0]->op != node->op || chain[0]->all != node->all))
      depth_.AddParents(BalanceUnions(std::exchange(chain, {})));
    node->left = left;
    node->right = ParseIntersect(query, nullptr);
    left = Finish(node);
    chain.push_back(node);
  }
  depth_.AddParents(BalanceUnions(chain));
  return left;
}

QueryBody* Parser::ParseIntersect(QueryExpression* query, QueryBody* first) {
  const TreeDepth::Scope subtree(&depth_, 0, /*adopts=*/first != nullptr);
  QueryBody* left = first != nullptr ? first : ParseQueryPrimary(query);
  while (Is(K::kIntersect)) {
    RejectIntoBeforeSetOperator(*query, *left);
    SetOperation* node = arena_->New<SetOperation>();
    node->span.begin = left->span.begin;
    node->op = SetOperator::kIntersect;
    Advance();
    node->all = Accept(K::kAll);
    if (!node->all) Accept(K::kDistinct);
    node->left = left;
    node->right = ParseQueryPrimary(query);
    depth_.AddParents();
    left = Finish(node);
  }
  return left;
}

QueryBody* Parser::ParseQueryPrimary(QueryExpression* query) {
  if (Is(K::kSelect)) return ParseSpecification(query);
  if (Is(K::kValues)) return ParseValuesBody();
  if (Is(K::kTable)) {
    TableStatementBody* table = New<TableStatementBody>();
    Advance();
    table->name = QualifiedName();
    return Finish(table);
  }
  const uint32_t begin = token_.begin;
  Expect(T::kLeftParen);
  QueryExpression* inner = ParseQuery();
  Expect(T::kRightParen);
  return UnwrapParenthesized(inner, begin);
}

// Returns the body for a parenthesized query. The parentheses get a node only if the query has
// clauses of its own, such as ORDER BY.
QueryBody* Parser::UnwrapParenthesized(QueryExpression* inner, uint32_t begin) {
  const bool bare = inner->with.empty() && inner->order_by.empty() && !inner->has_limit &&
                    inner->locking.empty() && inner->into.kind == IntoKind::kNone;
  if (bare) return inner->body;
  ParenthesizedQuery* node = arena_->New<ParenthesizedQuery>();
  node->span.begin = begin;
  node->query = inner;
  return Finish(node);
}

void Parser::ParseSelectOptions(QuerySpecification* select) {
  bool all = false;
  while (true) {
    if (all && select->distinct) throw MakeError(ErrorCode::kWrongUsage, "ALL", "DISTINCT");
    switch (token_.keyword) {
      case K::kAll:
        all = true;
        break;
      case K::kDistinct:
      case K::kDistinctrow:
        select->distinct = true;
        break;
      case K::kStraightJoin:
        select->straight_join = true;
        break;
      case K::kHighPriority:
        select->high_priority = true;
        break;
      case K::kSqlSmallResult:
        select->sql_small_result = true;
        break;
      case K::kSqlBigResult:
        select->sql_big_result = true;
        break;
      case K::kSqlBufferResult:
        select->sql_buffer_result = true;
        break;
      case K::kSqlNoCache:
        select->sql_no_cache = true;
        WarnDeprecated(ErrorCode::kWarnDeprecatedSyntaxNoReplacement, "'SQL_NO_CACHE'");
        break;
      case K::kSqlCalcFoundRows:
        select->sql_calc_found_rows = true;
        WarnDeprecated(ErrorCode::kWarnDeprecatedSyntax, "SQL_CALC_FOUND_ROWS",
                       "Consider using two separate queries instead.");
        break;
      default:
        return;
    }
    Advance();
  }
}

QueryBody* Parser::ParseSpecification(QueryExpression* query) {
  QuerySpecification* select = New<QuerySpecification>();
  Expect(K::kSelect);
  ParseSelectOptions(select);
  do {
    if (!select->items.empty() && Is(T::kStar)) SyntaxError();  // An unqualified * must come first.
    Add(&select->items, ParseSelectItem());
  } while (Accept(T::kComma));
  if (Is(K::kInto)) {
    ParseInto(&query->into);
    query->into.after_select_list = true;
  }
  if (Accept(K::kFrom)) {
    if (Accept(K::kDual)) {
      select->from_dual = true;
    } else {
      select->from = ParseTableList();
    }
  }
  if (Accept(K::kWhere)) select->where = ParseExpr();
  if (Is(K::kGroup)) {
    Expect(K::kGroup, K::kBy);
    do {
      OrderItem item;
      item.expression = ParseExpr();
      Add(&select->group_by, item);
    } while (Accept(T::kComma));
    select->with_rollup = Accept(K::kWith, K::kRollup);
  }
  if (Accept(K::kHaving)) select->having = ParseExpr();
  if (Accept(K::kWindow)) {
    do {
      const std::string_view name = Identifier();
      Expect(K::kAs);
      Expect(T::kLeftParen);
      WindowSpecification* window = ParseWindowSpecification();
      window->name = name;
      Add(&select->windows, window);
    } while (Accept(T::kComma));
  }
  if (hints_ != nullptr) hints_->AddSelect(select);
  return Finish(select);
}

SelectItem Parser::ParseSelectItem() {
  SelectItem item;
  const uint32_t begin = token_.begin;
  const bool qualified_star = IsIdentifier() && PeekIs(1, T::kDot) &&
                              (PeekIs(2, T::kStar) || (PeekIs(3, T::kDot) && PeekIs(4, T::kStar)));
  if (Is(T::kStar) || qualified_star) {
    Wildcard* star = New<Wildcard>();
    if (qualified_star) {
      star->table = TableIdentifier();
      Advance();
      if (!Is(T::kStar)) {
        star->schema = star->table;
        star->table = TableIdentifier();
        Advance();
      }
    }
    Expect(T::kStar);
    item.expression = Finish(star);
    return item;
  }
  item.expression = ParseExpr();
  const uint32_t end = previous_end_;
  if (Accept(K::kAs)) {
    item.has_alias = true;
  } else {
    item.has_alias = IsIdentifierOrString();
  }
  if (item.has_alias) item.alias = IdentifierOrString();
  item.name = item.has_alias ? item.alias : DefaultItemName(*item.expression, begin);
  if (!item.has_alias && item.name.data() == nullptr)
    item.name = TextWithoutVersionMarkers(begin, end);
  // Leading spaces and control characters are removed from the name.
  while (!item.name.empty() && static_cast<unsigned char>(item.name[0]) <= ' ')
    item.name.remove_prefix(1);
  if (item.has_alias && item.name.size() != item.alias.size()) {
    const ErrorCode code =
        item.name.empty() ? ErrorCode::kNameBecomesEmpty : ErrorCode::kRemovedSpaces;
    Warn(code, FormatError(code, item.alias));
    item.alias = item.name;
  }
  return item;
}

// Returns the column name of a select item that has no alias. Returns a view whose data() is null
// if the name is the item's source text.
std::string_view Parser::DefaultItemName(const Expression& expression, uint32_t begin) {
  if (const auto* column = TryAs<ColumnReference>(&expression)) return column->column;
  const auto* literal = TryAs<Literal>(&expression);
  if (literal == nullptr) return {};
  const bool parenthesized = expression.span.begin != begin;
  switch (literal->type) {
    case LiteralType::kNull:
      return parenthesized ? std::string_view() : "NULL";
    case LiteralType::kTrue:
      return parenthesized ? std::string_view() : "TRUE";
    case LiteralType::kFalse:
      return parenthesized ? std::string_view() : "FALSE";
    case LiteralType::kString:
      if (parenthesized) return {};
      return literal->text.data() == nullptr ? std::string_view("")
                                             : literal->text.substr(0, literal->first_part_bytes);
    default:
      // A leading plus sign is not part of a number's column name.
      return TextBetween(begin, begin + 1) == "+"
                 ? TextBetween(expression.span.begin, expression.span.end)
                 : std::string_view();
  }
}

QueryBody* Parser::ParseValuesBody() {
  ValuesBody* values = New<ValuesBody>();
  Expect(K::kValues);
  do {
    Expect(K::kRow);
    Add(&values->rows, ParseValueRow());
  } while (Accept(T::kComma));
  return Finish(values);
}

// Parses a parenthesized, possibly empty list whose items are expressions or DEFAULT.
RowExpression* Parser::ParseValueRow() {
  RowExpression* row = New<RowExpression>();
  Expect(T::kLeftParen);
  if (Accept(T::kRightParen)) return Finish(row);
  do {
    if (Is(K::kDefault) && !PeekIs(1, T::kLeftParen)) {
      Default* value = New<Default>();
      Advance();
      Add<Expression*>(&row->items, Finish(value));
    } else {
      Add(&row->items, ParseExpr());
    }
  } while (Accept(T::kComma));
  Expect(T::kRightParen);
  return Finish(row);
}

List<OrderItem> Parser::ParseOrderList() {
  List<OrderItem> list;
  do {
    OrderItem item;
    item.expression = ParseExpr();
    item.descending = Accept(K::kDesc);
    if (!item.descending) Accept(K::kAsc);
    Add(&list, item);
  } while (Accept(T::kComma));
  return list;
}

void Parser::ParseLimit(Limit* limit) {
  limit->count = ParseLimitOption();
  if (Accept(T::kComma)) {
    limit->offset = limit->count;
    limit->count = ParseLimitOption();
  } else if (Accept(K::kOffset)) {
    limit->offset = ParseLimitOption();
  }
}

// Parses a LIMIT or OFFSET value: a number, a parameter or a stored program variable.
Expression* Parser::ParseLimitOption() {
  if (Is(T::kInteger)) {
    Literal* number = ParseNumber();
    if (number->type != LiteralType::kInteger) SyntaxError();
    return number;
  }
  if (Is(T::kHex) || Is(T::kBit)) return ParseHexOrBit();
  if (Is(T::kParameter) && options_.allow_parameters) return ParsePrimary();
  if (!IsIdentifier()) SyntaxError();
  ColumnReference* variable = New<ColumnReference>();
  variable->column = Identifier();
  if (program_ == nullptr) return Finish(variable);
  Parameter* local = ResolveLocalVariable(variable->column, variable->span.begin);
  if (local == nullptr) throw MakeError(ErrorCode::kSpUndeclaredVar, variable->column);
  const ProgramVariable& declared = program_->program()->variables[local->ordinal];
  const TypeKeyword type = declared.type.keyword;
  if (type > TypeKeyword::kBigInt && type != TypeKeyword::kBool && type != TypeKeyword::kBit) {
    SyntaxErrorAt(variable->span.begin, "The variable \"" + std::string(variable->column) +
                                            "\" has a non-integer based type");
  }
  return local;
}

LockingClause Parser::ParseLocking() {
  has_locking_clause_ = true;
  LockingClause clause;
  if (Accept(K::kLock)) {
    Expect(K::kIn);
    Expect(K::kShare, K::kMode);
    clause.strength = LockStrength::kShare;
    return clause;
  }
  Expect(K::kFor);
  if (Accept(K::kShare)) {
    clause.strength = LockStrength::kShare;
  } else {
    Expect(K::kUpdate);
  }
  if (Accept(K::kOf)) {
    do {
      Add(&clause.of, QualifiedName());
    } while (Accept(T::kComma));
  }
  if (Accept(K::kNowait)) {
    clause.wait = LockWait::kNoWait;
  } else if (Accept(K::kSkip)) {
    Expect(K::kLocked);
    clause.wait = LockWait::kSkipLocked;
  }
  return clause;
}

/// Throws if `subquery` has an INTO clause, which is allowed only in the outermost query.
void Parser::RejectInto(const QueryExpression& subquery) const {
  if (subquery.into.kind == IntoKind::kNone) return;
  if (subquery.into.after_select_list) throw MakeError(ErrorCode::kMisplacedInto);
  SyntaxErrorAt(subquery.into.begin);
}

void Parser::ParseInto(SelectInto* into) {
  if (into->kind != IntoKind::kNone) SyntaxError();
  into->begin = token_.begin;
  Expect(K::kInto);
  if (Accept(K::kOutfile)) return ParseOutfile(into);
  if (Accept(K::kDumpfile)) {
    into->kind = IntoKind::kDumpfile;
    into->file = String();
    return;
  }
  into->kind = IntoKind::kVariables;
  do {
    Add(&into->variables, ParseVariableTarget());
  } while (Accept(T::kComma));
}

void Parser::ParseOutfile(SelectInto* into) {
  into->kind = IntoKind::kOutfile;
  if (Accept(K::kS3)) into->s3 = arena_->New<S3OutfileOptions>();
  into->file = String();
  if (Accept(K::kCharset)) {
    into->charset = WarnIfDeprecatedCharset(CharsetName());
  } else if (Is(K::kCharacter) || (Is(K::kChar) && PeekIs(1, K::kSet))) {
    Advance();
    Expect(K::kSet);
    into->charset = WarnIfDeprecatedCharset(CharsetName());
  }
  if (into->s3 == nullptr) return ParseFileFormat(&into->format);
  ParseS3OutfileOptions(into->s3, &into->format);
}

void Parser::ParseS3OutfileOptions(S3OutfileOptions* options, FileFormat* format) {
  if (Accept(K::kFormat)) {
    options->csv = Accept(K::kCsv);
    if (!options->csv) Expect(K::kText);
    options->header = Accept(K::kHeader);
  }
  if (options->csv) {
    *format = {.fields_terminated = ",",
               .fields_enclosed = "\"",
               .optionally_enclosed = true,
               .fields_escaped = ""};
  }
  ParseFileFormat(format);
  while (Is(K::kManifest) || Is(K::kOverwrite)) {
    bool& option = Is(K::kManifest) ? options->manifest : options->overwrite;
    Advance();
    option = Accept(K::kOn);
    if (!option) Expect(K::kOff);
  }
}

// Parses the FIELDS and LINES clauses of INTO OUTFILE and LOAD DATA.
void Parser::ParseFileFormat(FileFormat* format) {
  const auto text = [this] {
    if (Is(T::kHex) || Is(T::kBit)) return ParseHexOrBit()->text;
    return String();
  };
  if (Is(K::kColumns) || Is(K::kFields)) {
    Advance();
    bool any = false;
    while (Is(K::kTerminated) || Is(K::kOptionally) || Is(K::kEnclosed) || Is(K::kEscaped)) {
      any = true;
      if (Accept(K::kTerminated)) {
        Expect(K::kBy);
        format->fields_terminated = text();
      } else if (Accept(K::kEscaped)) {
        Expect(K::kBy);
        format->fields_escaped = text();
      } else {
        format->optionally_enclosed = Accept(K::kOptionally);
        Expect(K::kEnclosed, K::kBy);
        format->fields_enclosed = text();
      }
    }
    if (!any) SyntaxError();
  }
  if (Accept(K::kLines)) {
    bool any = false;
    while (Is(K::kStarting) || Is(K::kTerminated)) {
      any = true;
      const bool starting = Is(K::kStarting);
      Advance();
      Expect(K::kBy);
      (starting ? format->lines_starting : format->lines_terminated) = text();
    }
    if (!any) SyntaxError();
  }
}

}  // namespace sixfold::sql
