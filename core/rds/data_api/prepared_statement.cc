#include "core/rds/data_api/prepared_statement.h"

#include <errmsg.h>
#include <mysql.h>

#include <algorithm>
#include <new>

namespace sixfold::rds {
namespace {

constexpr unsigned kBinaryCollation = 63;

/// Fills in the binding of one parameter, which refers to the value or to `time`.
struct ParameterBinder {
  MYSQL_BIND& bind;
  MYSQL_TIME& time;

  void Refer(enum_field_types type, const void* buffer) const {
    bind.buffer_type = type;
    bind.buffer = const_cast<void*>(buffer);  // The library only reads it.
  }
  void operator()(std::monostate) const { Refer(MYSQL_TYPE_NULL, nullptr); }
  void operator()(const int64_t& value) const { Refer(MYSQL_TYPE_LONGLONG, &value); }
  void operator()(const double& value) const { Refer(MYSQL_TYPE_DOUBLE, &value); }
  void operator()(const SqlBytes& value) const {
    Refer(value.type == SqlBytes::Type::kBlob      ? MYSQL_TYPE_BLOB
          : value.type == SqlBytes::Type::kDecimal ? MYSQL_TYPE_NEWDECIMAL
                                                   : MYSQL_TYPE_STRING,
          value.bytes.data());
    bind.buffer_length = value.bytes.size();
  }
  void operator()(const SqlTemporal& value) const {
    time = {value.year,   value.month,  value.day,        value.hour,
            value.minute, value.second, value.microsecond};
    Refer(value.type == SqlTemporal::Type::kDate   ? MYSQL_TYPE_DATE
          : value.type == SqlTemporal::Type::kTime ? MYSQL_TYPE_TIME
                                                   : MYSQL_TYPE_DATETIME,
          &time);
  }
};

/// The packet that ends a result set tells whether more results follow. The library ignores it
/// unless it buffers all rows, and would then miss the outcome of a stored procedure.
void ReadStatusOfLastPacket(MYSQL* connection) {
  constexpr unsigned char kEofHeader = 0xfe;
  constexpr size_t kStatusOffset = 3;
  const unsigned char* const packet = connection->net.read_pos;
  if (packet[0] == kEofHeader)
    connection->server_status = packet[kStatusOffset] | packet[kStatusOffset + 1] << 8;
}

/// Receives the value of one column as text.
struct ColumnBuffer {
  static constexpr size_t kBytes = kMaxRowBytes + 1;

  std::unique_ptr<char[]> bytes = std::make_unique_for_overwrite<char[]>(kBytes);
  unsigned long length = 0;
  my_bool is_null = false;

  MYSQL_BIND Binding() {
    MYSQL_BIND bind{};
    bind.buffer_type = MYSQL_TYPE_STRING;
    bind.buffer = bytes.get();
    bind.buffer_length = kBytes;
    bind.length = &length;
    bind.is_null = &is_null;
    return bind;
  }
  std::optional<std::string_view> value() const {
    if (is_null) return std::nullopt;
    return std::string_view(bytes.get(), std::min(length, kBytes));
  }
};

}  // namespace

std::vector<ResultColumn> ColumnsOf(MYSQL_RES* result) {
  std::vector<ResultColumn> columns;
  for (const MYSQL_FIELD& field : std::span(mysql_fetch_fields(result), mysql_num_fields(result)))
    columns.push_back({field.name, field.org_name, field.org_table, field.type, field.flags,
                       field.length, field.decimals, field.charsetnr == kBinaryCollation});
  return columns;
}

void PreparedStatement::Closer::operator()(MYSQL_STMT* statement) const {
  mysql_stmt_close(statement);
}

PreparedStatement::PreparedStatement(MYSQL* connection, std::string text)
    : text_(std::move(text)), statement_(mysql_stmt_init(connection)) {
  if (statement_ == nullptr) throw std::bad_alloc();
  if (mysql_stmt_prepare(statement_.get(), text_.data(), text_.size()) != 0) ThrowError();
}

void PreparedStatement::ThrowError() const {
  MYSQL_STMT* const statement = statement_.get();
  throw MysqlError{mysql_stmt_errno(statement), mysql_stmt_sqlstate(statement),
                   mysql_stmt_error(statement)};
}

void PreparedStatement::Execute(const std::vector<SqlValue>& values, ResultSink& sink) {
  MYSQL_STMT* const statement = statement_.get();
  if (mysql_stmt_param_count(statement) != values.size())
    throw MysqlError{CR_PARAMS_NOT_BOUND, "HY000",
                     "A parameter is in a place where the server does not expect one"};
  std::vector<MYSQL_BIND> binds(values.size());
  std::vector<MYSQL_TIME> times(values.size());
  for (size_t i = 0; i < values.size(); ++i)
    std::visit(ParameterBinder{binds[i], times[i]}, values[i]);
  if (mysql_stmt_bind_param(statement, binds.data()) || mysql_stmt_execute(statement) != 0)
    ThrowError();
  if (mysql_stmt_field_count(statement) != 0) SendRows(sink);
  // A stored procedure returns further results.
  while (mysql_stmt_more_results(statement)) {
    if (mysql_stmt_next_result(statement) > 0) ThrowError();
    if (mysql_stmt_field_count(statement) == 0) continue;
    DiscardingSink discard;
    SendRows(discard);
  }
}

void PreparedStatement::SendRows(ResultSink& sink) {
  MYSQL_STMT* const statement = statement_.get();
  const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> metadata(
      mysql_stmt_result_metadata(statement), mysql_free_result);
  if (metadata == nullptr) ThrowError();
  sink.Begin(ColumnsOf(metadata.get()));
  std::vector<ColumnBuffer> buffers(mysql_num_fields(metadata.get()));
  std::vector<MYSQL_BIND> binds;
  for (ColumnBuffer& buffer : buffers) binds.push_back(buffer.Binding());
  if (mysql_stmt_bind_result(statement, binds.data())) ThrowError();
  std::vector<std::optional<std::string_view>> row(buffers.size());
  for (int result; (result = mysql_stmt_fetch(statement)) != MYSQL_NO_DATA;) {
    if (result != 0 && result != MYSQL_DATA_TRUNCATED) ThrowError();
    std::ranges::transform(buffers, row.begin(), &ColumnBuffer::value);
    sink.Add(row);
  }
  ReadStatusOfLastPacket(statement->mysql);
}

}  // namespace sixfold::rds
