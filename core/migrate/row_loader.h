// Loads rows into one table of the cluster, in batches that are one transaction each.
//
// A batch is sent with LOAD DATA LOCAL from a file in memory. That statement turns errors into
// warnings, so a batch commits only if every row was inserted without a warning.
#pragma once

#include <span>
#include <string>

#include "core/base/unique_fd.h"
#include "core/migrate/row_format.h"

namespace sixfold::migrate {

class RowLoader {
 public:
  /// The arguments must outlive the object.
  RowLoader(Connection& target, const RowFormat& format);

  /// Adds a row, and loads the batch if it is full. Returns the number of rows that were loaded.
  uint64_t Add(std::span<const Field> row);
  /// Loads the batch and returns its number of rows. Throws if the cluster refuses or changes a
  /// row.
  uint64_t Flush();

 private:
  void WriteFile();
  void LoadFile();

  Connection& target_;
  const RowFormat& format_;
  const UniqueFd file_;
  std::string text_;
  uint64_t rows_ = 0;
};

}  // namespace sixfold::migrate
