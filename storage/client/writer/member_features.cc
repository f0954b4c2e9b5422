#include "storage/client/writer/member_features.h"

#include <algorithm>

namespace sixfold::storage {

void MemberFeatures::OnHello(const HelloReply& hello) {
  for (const CopyReport& report : hello.copies) levels_[report.copy] = hello.feature_level;
}

FeatureLevel MemberFeatures::CommonLevel(const Membership& membership) const {
  FeatureLevel common = kFeatureLevel;
  for (const auto* members : {&membership.members, &membership.next}) {
    for (const CopyId member : *members) {
      if (member == kVacant) continue;
      const auto found = levels_.find(member);
      common = std::min(common, found == levels_.end() ? FeatureLevel::kInitial : found->second);
    }
  }
  return common;
}

}  // namespace sixfold::storage
