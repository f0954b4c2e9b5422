#include "core/control/host/etcd/etcd_status.h"

namespace sixfold::control {

void EtcdStatus::Report(Health* health) const {
  constexpr std::string_view kConsequence = "so the configuration cannot be changed";
  if (!has_quorum())
    health->Add({ReasonKind::kControl, "etcd",
                 fmt::format("this host reaches no quorum of etcd, {}", kConsequence)});
  for (const std::string& alarm : alarms)
    health->Add({ReasonKind::kControl,
                 alarm == kEtcdNoSpace ? "the size of etcd" : "the data of etcd",
                 fmt::format("etcd has raised the alarm {}, {}", alarm, kConsequence)});
  for (const EtcdMemberStatus& member : members)
    if (!member.up())
      health->Add({ReasonKind::kControl, "etcd at " + member.endpoint,
                   member.problem + (managed ? "; if that host is up, read its etcd.log" : "")});
}

}  // namespace sixfold::control
