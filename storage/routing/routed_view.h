// A ReadView of a volume that may be spread over several storage nodes. It opens a view of a node,
// at the same LSN, when it first needs that node.
//
// A read goes to the owner of its key. If the owner refuses, fails or has not applied the LSN, the
// read goes to each other source in turn. It waits while none can serve it and one may yet recover.
// Any node that answers is right, because a node refuses the keys that it does not hold.
#pragma once

#include <list>
#include <memory>

#include "storage/client/read_view.h"
#include "storage/routing/node_routes.h"

namespace sixfold::storage {

class RoutedView final : public ReadView, private RangeRouter {
 public:
  /// The view must be renewed before it is used. The arguments must outlive it.
  RoutedView(MappedVolumeReader& firsts, NodeRoutes& routes, const Clock& clock,
             MappedReadView::Mode mode = MappedReadView::Mode::kSnapshot)
      : firsts_(firsts), routes_(routes), clock_(clock), first_view_(firsts, mode) {
    undivided_ = &first_view_;
  }

  Lsn lsn() const override { return first_view_.lsn(); }
  StatusOr<bool> Get(std::string_view key, RowView* row) override;
  bool WantsPrefetch() const override;
  void Prefetch(std::span<const std::string> keys) override;
  std::unique_ptr<RowCursor> NewCursor(std::string_view begin, std::string_view end) override;
  Status Sample(std::string_view begin, std::string_view end, size_t keys,
                KeySample* sample) override;
  Status Renew(Lsn lsn) override;
  Status Verify() const override;
  void Release() override;

  using ReadHistory = absl::FunctionRef<Status(VolumeHistory& history, const KeyRange& keys)>;
  /// Calls `read` with the history of a node that holds `key`, and a range around that key. If it
  /// fails, calls it again for other nodes.
  Status RouteToHistory(std::string_view key, ReadHistory read);

 private:
  /// The view of one source. It lives as long as this view, because cursors may refer to it.
  struct NodeView {
    std::shared_ptr<ReadSource> source;
    std::unique_ptr<ReadView> view;
    bool open = false;  // True if it has been used since the last Renew().
  };
  class Failures;

  Status Route(const KeyPosition& position, Read read) override;
  Status ReadFromOwner(const KeyPosition& position, Read read);
  /// Tries every source once. Returns true if one has served the read.
  bool ReadFromAnyNode(const KeyPosition& position, Read read, Failures* failures);
  /// Returns the source's view at lsn(). It waits briefly for the source to apply that LSN.
  StatusOr<ReadView*> Open(const ReadSource& wanted);
  void UseCurrentTable();
  /// Returns the open view of the read servers, or null.
  ReadView* RemoteView() const;

  MappedVolumeReader& firsts_;
  NodeRoutes& routes_;
  const Clock& clock_;
  MappedReadView first_view_;
  uint64_t generation_ = 0;
  std::shared_ptr<const RouteTable> table_;  // Null if the volume has no placement.
  std::list<NodeView> node_views_;
};

}  // namespace sixfold::storage
