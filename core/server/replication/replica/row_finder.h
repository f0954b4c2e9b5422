// RowFinder finds and locks the row that the before image of an update or delete describes.
//
// It uses the first of these methods that the columns of the image allow:
// 1. A lookup in a unique index. As in MySQL, the other columns are not compared.
// 2. A search of an index for a row that equals the image.
// 3. One scan of the table for all rows of the event, which are matched through a hash table.
//
// Methods 2 and 3 need identical values. Only if no row has them, a JSON document may match the
// image's document in the form that a dump gives it, which lacks types such as DATE and DECIMAL.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <vector>

#include "core/base/arena.h"
#include "core/engine/catalog/definitions.h"
#include "core/engine/txn/table/table_reader.h"

namespace sixfold::plan {
class SessionContext;
}

namespace sixfold::server {

/// An image has a value for each column of the replica's table, of which only some are meaningful.
/// A row has a value for each column, followed by the implicit row id or NULL.
class RowFinder {
 public:
  using Row = std::span<const types::Value>;

  /// The finder must not outlive the session's transaction.
  RowFinder(plan::SessionContext& session, catalog::TablePtr table);

  /// Begins an event whose images have the columns that are marked in `known`.
  void BeginEvent(const std::vector<bool>& known);
  /// Returns true if the caller should pass all images of the event to ExpectImage() first.
  bool scans_table() const { return index_ == nullptr; }
  void ExpectImage(Row image) { ++expected_[Hash(image)]; }
  /// Returns the row, or an empty span if there is none. It is valid until the next call, and while
  /// `arena` is not reset.
  Row Find(Row image, Arena* arena);

 private:
  enum class JsonMatch : uint8_t { kIdentical, kAsDumped };

  void ChooseIndex();
  Row Search(Row image, uint32_t index, Row key, Arena* arena);
  /// Returns a row that the scan has collected for `image`. Scans the table on the first call.
  Row TakeCollected(Row image);
  /// Calls `visit` for the rows whose index starts with `key`, until it returns false.
  void Scan(uint32_t index, Row key, const std::function<bool(Row)>& visit);
  bool Matches(Row row, Row image, JsonMatch json = JsonMatch::kIdentical) const;
  uint64_t Hash(Row image) const;

  plan::SessionContext& session_;
  const catalog::TablePtr table_;
  const std::unique_ptr<txn::TableReader> reader_;
  std::vector<uint32_t> read_columns_;
  std::vector<types::Value> row_, key_;

  std::vector<bool> known_;
  const catalog::IndexDef* index_ = nullptr;
  std::map<uint64_t, size_t> expected_;  // By hash, the number of rows that the scan must collect.
  std::multimap<uint64_t, std::vector<types::Value>> collected_;
  Arena collected_arena_;
};

}  // namespace sixfold::server
