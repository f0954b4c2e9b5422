// A split or merge of protection groups in the making, while drains go on.
//
//   split   what lies from the cut on is copied into a new group
//   merge   all of a group is copied into the one before it, behind that one's end
//
// Rows are copied a slice at a time, between drains; drains take what is copied already into both
// groups. When all is copied the two are equal there, and the group map may change. Nothing of it
// survives a crash: a new group is wiped, rows behind a group's end are cut, the copying starts
// over. So a new group is not waited for at the disk before it is complete.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "storage/copy/group/base_group.h"
#include "storage/copy/group/group_map.h"

namespace sixfold::storage {

class Regrouping {
 public:
  /// `from` has this range. The new group's directory is made anew.
  static StatusOr<std::unique_ptr<Regrouping>> Split(BaseGroup& from, const GroupRange& range,
                                                     const GroupChange& change,
                                                     const std::string& directory,
                                                     const Uuid& volume, size_t map_bytes);
  /// `into` ends where `from` begins, and has nothing behind its end.
  static std::unique_ptr<Regrouping> Merge(BaseGroup& from, const GroupRange& range,
                                           BaseGroup& into, const GroupChange& change);

  const GroupChange& change() const { return change_; }
  BaseGroup& into() const { return into_; }
  /// Copies about `bytes` more, in turn with drains. How many it were.
  StatusOr<size_t> Step(size_t bytes);
  /// All is copied.
  bool complete() const { return complete_; }
  /// Drains take the keys of [begin, held_end) into `into`, too.
  std::string_view begin() const { return begin_; }
  std::string_view held_end() const { return complete_ ? end_ : position_; }
  /// A drain went into one of the two only.
  bool out_of_step() const { return into_.applied() != from_.applied(); }
  /// All is copied: `into` is durable, and may be read as the new map has it. Can be repeated.
  Status Seal();
  /// The new group of a split; null after a merge.
  std::unique_ptr<BaseGroup> TakeMade() { return std::move(made_); }

 private:
  Regrouping(BaseGroup& from, BaseGroup& into, std::string begin, std::string end,
             GroupChange change)
      : from_(from),
        into_(into),
        begin_(std::move(begin)),
        end_(std::move(end)),
        change_(std::move(change)),
        position_(begin_) {}
  StatusOr<size_t> CopySome(size_t bytes);

  BaseGroup& from_;
  BaseGroup& into_;
  std::unique_ptr<BaseGroup> made_;  // what into_ is, in a split
  const std::string begin_;          // of what is copied
  const std::string end_;
  const GroupChange change_;
  std::string position_;  // the stored key to go on with
  bool complete_ = false;
};

}  // namespace sixfold::storage
