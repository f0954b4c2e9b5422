// Runs the examples in docs/reference/functions.md and checks that each function has the documented
// status.
#include <filesystem>
#include <fstream>

#include "test/lib/exec_test_support.h"

namespace sixfold::exec {
namespace {

struct Row {
  std::string example;
  std::string state;
};

// Finds docs/reference/functions.md by searching upward from the current directory, which is a
// build directory inside the source tree. Returns an empty path if there is no such file.
std::filesystem::path DocumentPath() {
  for (auto directory = std::filesystem::current_path();; directory = directory.parent_path()) {
    std::filesystem::path path = directory / "docs/reference/functions.md";
    if (exists(path)) return path;
    if (directory == directory.root_path()) return {};
  }
}

// Parses table rows of the form "| name | `example` | state |". A vertical bar inside an example is
// escaped as \|.
std::vector<Row> ReadRows() {
  std::vector<Row> rows;
  std::ifstream document(DocumentPath());
  for (std::string line; std::getline(document, line);) {
    const size_t begin = line.find("| `"), end = line.rfind("` | ");
    if (begin == std::string::npos || end == std::string::npos || end < begin) continue;
    Row row{line.substr(begin + 3, end - begin - 3), line.substr(end + 4)};
    row.state.resize(row.state.rfind(" |"));
    for (size_t at; (at = row.example.find("\\|")) != std::string::npos;) row.example.erase(at, 1);
    rows.push_back(std::move(row));
  }
  return rows;
}

// Maps a result to a documented status. The three errors mean an unknown function, a syntax error
// and an unsupported feature.
std::string StateOf(const std::string& result) {
  for (const char* error : {"1305", "1064", "1235"}) {
    if (result.starts_with(std::string("ERROR ") + error)) return std::string("error ") + error;
  }
  return "works";
}

using FunctionsDocument = ExecTest;

TEST_F(FunctionsDocument, ExamplesHaveDocumentedStatus) {
  Run("CREATE TABLE t (j JSON, d INT DEFAULT 1, g INT)");
  const std::vector<Row> rows = ReadRows();
  EXPECT_GT(rows.size(), 300u);
  for (const Row& row : rows) {
    const std::string result = Run("SELECT " + row.example);
    EXPECT_EQ(StateOf(result), row.state) << row.example << ": " << result;
  }
}

}  // namespace
}  // namespace sixfold::exec
