#include "core/engine/txn/multi_writer/lock_listing.h"

#include "core/engine/txn/multi_writer/messages.h"

namespace sixfold::txn {
namespace {

void VisitListedLock(auto& info, auto& fields) {
  auto& lock = info.lock;
  fields(lock.range, lock.closed, lock.mode, lock.index, lock.low, lock.high, info.waiting,
         info.inserts);
}

OwnerIdentity ReadListedOwner(ByteReader& in, const std::map<uint64_t, OwnerIdentity>& owners) {
  const TxnId id(in.Varint());
  const auto own = owners.find(in.Varint());
  return own == owners.end() ? OwnerIdentity{id, ConnectionId()} : own->second;
}

}  // namespace

std::string EncodeLockListing(const std::vector<LockInfo>& locks,
                              const std::map<TxnId, uint64_t>& numbers) {
  std::string out;
  FieldWriter fields(&out);
  const auto put_owner = [&](TxnId id) {
    const auto number = numbers.find(id);
    fields(id, number == numbers.end() ? 0 : number->second);
  };
  for (const LockInfo& info : locks) {
    VisitListedLock(info, fields);
    put_owner(info.owner);
    fields(info.blocked_by.size());
    for (const TxnId blocker : info.blocked_by) put_owner(blocker);
  }
  return out;
}

StatusOr<std::vector<LockInfo>> DecodeLockListing(std::string_view bytes,
                                                  const std::map<uint64_t, OwnerIdentity>& owners) {
  std::vector<LockInfo> locks;
  ByteReader in(bytes);
  FieldReader fields(&in);
  while (in.ok() && !in.empty()) {
    LockInfo& info = locks.emplace_back();
    VisitListedLock(info, fields);
    if (info.lock.mode > LockMode::kExclusive) return InvalidArgument("a lock has an unknown mode");
    const OwnerIdentity owner = ReadListedOwner(in, owners);
    info.owner = owner.id;
    info.connection = owner.connection;
    for (uint64_t left = in.Varint(); left > 0 && in.ok(); --left)
      info.blocked_by.push_back(ReadListedOwner(in, owners).id);
  }
  if (!in.ok()) return InvalidArgument("the list of locks is truncated");
  return locks;
}

}  // namespace sixfold::txn
