// A VolumeReader that reads from one particular first node of a MappedVolumeReader, which would
// otherwise choose among them. In a spread volume, the first nodes hold different keys.
#pragma once

#include <string>

#include "storage/client/read_view.h"

namespace sixfold::storage {

class FirstNodeReader final : public VolumeReader {
 public:
  /// `firsts` must outlive the reader.
  FirstNodeReader(MappedVolumeReader& firsts, std::string az)
      : firsts_(firsts), az_(std::move(az)) {}

  VolumeProgress Progress() const override { return firsts_.Progress(); }
  bool WaitApplied(Lsn lsn, uint64_t timeout_us) override {
    const AzMaps* const maps = firsts_.AzNamed(az_);
    return maps != nullptr && maps->WaitApplied(lsn, timeout_us);
  }
  StatusOr<std::unique_ptr<ReadView>> OpenView(Lsn lsn) override {
    auto view = std::make_unique<MappedReadView>(firsts_);
    view->PinTo(az_);
    RETURN_IF_ERROR(view->Renew(lsn));
    return view;
  }
  StatusOr<std::unique_ptr<SnapshotHold>> Hold(Lsn lsn, ConnectionId owner) override {
    return firsts_.Hold(lsn, owner);
  }
  VolumeHistory* history() override { return &history_; }

 private:
  MappedVolumeReader& firsts_;
  const std::string az_;
  MappedVolumeHistory history_{firsts_, az_};
};

}  // namespace sixfold::storage
