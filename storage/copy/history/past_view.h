// Reads a base store as it was at a restore point (see restore_points.h). It works from any process
// on the host and needs no registered snapshot. Both rows and retained tombstones are followed back
// through their history.
//
// Not thread-safe. Read transactions are held only during a call.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "storage/copy/base_reader.h"

namespace sixfold::storage {

/// A read-only view of a base store at one restore point.
class PastView {
 public:
  /// Opens a view at the last restore point at or before `wall_us`, in microseconds since 1970 UTC.
  /// Returns OutOfRange if there is none.
  static StatusOr<std::unique_ptr<PastView>> Open(const std::string& base_directory,
                                                  int64_t wall_us);

  const RestorePoint& restore_point() const { return restore_point_; }
  /// Visits the rows that existed at the restore point, in key order from `begin`, until `visit`
  /// returns false. Returns OutOfRange if the restore point has expired, and Unavailable if the
  /// base store has not been checkpointed that far yet.
  Status Visit(std::string_view begin, const RowVisitor& visit);

 private:
  class GroupWalk;
  PastView(std::shared_ptr<BaseReader> reader, RestorePoint restore_point)
      : view_(std::move(reader), nullptr), restore_point_(restore_point) {}
  Status VisitGroups(std::string begin, const RowVisitor& visit);

  BaseView view_;
  const RestorePoint restore_point_;
};

}  // namespace sixfold::storage
