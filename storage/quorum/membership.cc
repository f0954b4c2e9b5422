#include "storage/quorum/membership.h"

#include <algorithm>
#include <tuple>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/sim_hooks.h"

namespace sixfold::storage {

namespace {

constexpr uint16_t kMembershipVersion = 2;  // Version 1 had no epoch.

bool HasAtLeast(const std::vector<CopyId>& members, const std::set<CopyId>& copies, size_t quorum) {
  const auto in = [&](CopyId member) { return member != kVacant && copies.contains(member); };
  return static_cast<size_t>(std::count_if(members.begin(), members.end(), in)) >= quorum;
}

size_t VacanciesOf(const std::vector<CopyId>& places) {
  return static_cast<size_t>(std::count(places.begin(), places.end(), kVacant));
}

void PutCopies(std::string* out, const std::vector<CopyId>& copies) {
  PutVarint(out, copies.size());
  for (CopyId copy : copies) PutFixed(out, copy.value());
}

std::vector<CopyId> TakeCopies(ByteReader& in) {
  std::vector<CopyId> copies;
  const uint64_t count = in.Varint();
  for (uint64_t i = 0; i < count && i <= kCopies && in.ok(); ++i)
    copies.emplace_back(in.Fixed<uint64_t>());
  return copies;
}

}  // namespace

size_t WriteQuorumOf(const std::vector<CopyId>& places) {
  if (SIM_BROKEN(kSmallWriteQuorum)) return kReadQuorum;
  if (SIM_BROKEN(kVacanciesCount)) return kWriteQuorum - VacanciesOf(places);
  return VacanciesOf(places) + kWriteQuorum > kCopies ? kReadQuorum : kWriteQuorum;
}

Membership Membership::Initial(std::vector<CopyId> members) {
  CHECK_EQ(members.size(), kCopies);
  return {.version = 1, .members = std::move(members)};
}

Membership Membership::Founding() {
  std::vector<CopyId> members;
  for (uint64_t id = 1; id <= kCopies; ++id) members.emplace_back(id);
  return Initial(std::move(members));
}

StatusOr<Membership> Membership::Replacing(CopyId lost, CopyId fresh) const {
  const auto place = std::find(members.begin(), members.end(), lost);
  if (place == members.end()) return NotFound("copy {} is not a member", lost);
  return Admitting(static_cast<size_t>(place - members.begin()), fresh);
}

StatusOr<Membership> Membership::Admitting(size_t place, CopyId fresh) const {
  if (!next.empty()) return FailedPrecondition("a membership change is already in progress");
  if (Contains(fresh)) return FailedPrecondition("copy {} is already a member", fresh);
  if (place >= members.size()) return InvalidArgument("the volume has no place {}", place);
  Membership changed = *this;
  ++changed.version;
  changed.next = members;
  changed.next[place] = fresh;
  return changed;
}

Membership Membership::Without(const std::set<CopyId>& lost) const {
  Membership reduced = *this;
  const auto is_lost = [&](CopyId copy) { return lost.contains(copy); };
  std::ranges::replace_if(reduced.members, is_lost, kVacant);
  std::ranges::replace_if(reduced.next, is_lost, kVacant);
  return reduced;
}

Membership Membership::WithNextVersion() const {
  Membership again = *this;
  ++again.version;
  return again;
}

StatusOr<Membership> Membership::Settled() const {
  if (next.empty()) return FailedPrecondition("no membership change is in progress");
  return Membership{.version = version + 1, .epoch = epoch, .members = next};
}

bool Membership::NewerThan(const Membership& other) const {
  if (epoch != other.epoch) return epoch > other.epoch;
  if (version != other.version) return version > other.version;
  // Only declarations of lost copies share an epoch and a version with another record. Two
  // declarations are ordered arbitrarily, but in the same way everywhere.
  if (vacancies() != other.vacancies()) return vacancies() > other.vacancies();
  return vacancies() > 0 && std::tie(members, next) > std::tie(other.members, other.next);
}

size_t Membership::vacancies() const { return VacanciesOf(members) + VacanciesOf(next); }

bool Membership::Contains(CopyId copy) const {
  if (copy == kVacant) return false;
  return std::ranges::contains(members, copy) || std::ranges::contains(next, copy);
}

bool Membership::IsWriteQuorum(const std::set<CopyId>& copies) const {
  return HasAtLeast(members, copies, WriteQuorumOf(members)) &&
         (next.empty() || HasAtLeast(next, copies, WriteQuorumOf(next)));
}

bool Membership::IsReadQuorum(const std::set<CopyId>& copies) const {
  return HasAtLeast(members, copies, kReadQuorum) &&
         (next.empty() || HasAtLeast(next, copies, kReadQuorum));
}

std::string Membership::Encode() const {
  std::string out;
  PutFixed(&out, kMembershipVersion);
  PutFixed(&out, version);
  PutFixed(&out, epoch.value());
  PutCopies(&out, members);
  PutCopies(&out, next);
  return out;
}

StatusOr<Membership> Membership::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  const auto format = in.Fixed<uint16_t>();
  if (in.ok() && format > kMembershipVersion) {
    return FailedPrecondition(
        "the membership record has a newer format than this program supports; use a newer release");
  }
  Membership membership;
  membership.version = in.Fixed<uint64_t>();
  if (format > 1) membership.epoch = Epoch(in.Fixed<uint64_t>());
  membership.members = TakeCopies(in);
  membership.next = TakeCopies(in);
  const bool sane =
      membership.members.size() <= kCopies &&
      (membership.next.empty() || membership.next.size() == membership.members.size());
  if (!in.ok() || !sane) return Corrupt("the membership record is corrupt");
  return membership;
}

}  // namespace sixfold::storage
