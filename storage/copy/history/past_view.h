// Reads a base as it was at a moment of its history window (moments.h), from any process of the
// host and with no snapshot registered: rows and graves, each followed back through history.
//
// One thread. Holds read transactions during a call only.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "storage/copy/base_reader.h"

namespace sixfold::storage {

class PastView {
 public:
  /// At the last moment at or before `wall_us` (since 1970 UTC). OutOfRange where there is none.
  static StatusOr<std::unique_ptr<PastView>> Open(const std::string& base_directory,
                                                  int64_t wall_us);

  const Moment& moment() const { return moment_; }
  /// The rows of then from `begin` on, ascending, until `visit` says false. OutOfRange where the
  /// window has left the moment behind, Unavailable where the base was not drained so far yet.
  Status Visit(std::string_view begin, const RowVisitor& visit);

 private:
  class GroupWalk;
  PastView(std::shared_ptr<BaseReader> reader, Moment moment)
      : view_(std::move(reader), nullptr), moment_(moment) {}
  Status VisitGroups(std::string begin, const RowVisitor& visit);

  BaseView view_;
  const Moment moment_;
};

}  // namespace sixfold::storage
