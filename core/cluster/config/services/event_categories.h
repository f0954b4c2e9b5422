// Lists the categories of events, by which an event subscription selects them.
#pragma once

#include <array>
#include <string_view>

namespace sixfold {

/// The names are those of Amazon RDS, except for "scaling". They have the order of EventCategory in
/// core/control/monitoring/events/event_history.h.
inline constexpr std::array<std::string_view, 13> kEventCategoryNames = {
    "availability", "backtrack", "backup",    "configuration change", "creation",
    "deletion",     "failover",  "failure",   "maintenance",          "notification",
    "restoration",  "scaling",   "serverless"};

}  // namespace sixfold
