#include "storage/client/writer/epoch_lease.h"

namespace sixfold::storage {

void EpochLease::OnGranted(const Membership& membership, uint64_t sent_ms,
                           const std::vector<CopyId>& copies) {
  if (!enabled()) return;
  grants_.Add(copies, sent_ms);
  if (const auto since_ms = grants_.QuorumTime(membership, &Membership::IsReadQuorum))
    end_ms_.store(std::max(end_ms(), *since_ms + duration_ms_), std::memory_order_release);
  exclusive_ = exclusive_ || grants_.QuorumTime(membership, &Membership::IsWriteQuorum);
}

}  // namespace sixfold::storage
