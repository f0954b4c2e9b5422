#include "storage/client/logged_placement.h"

namespace sixfold::storage {

StatusOr<LoggedPlacement> ReadLoggedPlacement(ReadView& view, const Uuid& volume) {
  RowView row;
  ASSIGN_OR_RETURN(const bool found, view.Get(kPlacementKey, &row));
  StatusOr<Placement> placement = found ? Placement::Decode(row.value) : Placement();
  RETURN_IF_ERROR(view.Verify());
  RETURN_IF_ERROR(placement.status());
  if (!found || placement->volume != volume) return LoggedPlacement();
  return LoggedPlacement{*std::move(placement), row.lsn};
}

}  // namespace sixfold::storage
