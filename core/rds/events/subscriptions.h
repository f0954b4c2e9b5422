// Stores event subscriptions. Like those of RDS, they belong to no cluster. A subscription is an
// annotation of the kind "event-subscription" in the native API, under its name in lowercase:
//
//   {"name": "...", "topic": "<ARN>", "source_type": "...", "sources": ["..."],
//    "categories": ["..."], "enabled": true, "created_us": 0, "enabled_us": 0,
//    "region": "...", "tags": {"...": "..."}}
//
// An empty type or list selects everything. Events before `enabled_us` are not delivered.
#pragma once

#include <functional>
#include <string>

#include "core/rds/action/action.h"

namespace sixfold::rds {

inline constexpr char kSubscriptionArnType[] = "es";

/// Returns all subscriptions by their lowercase names.
Json ReadSubscriptions(const Call& call);
/// Returns a subscription, whose name may be in any letter case. Throws SubscriptionNotFound.
Json ReadSubscription(const Call& call, const std::string& name);
/// Stores a new subscription. Throws SubscriptionAlreadyExist or EventSubscriptionQuotaExceeded.
void InsertSubscription(const Call& call, const Json& subscription);
/// Changes a subscription, and returns the result. `change` may throw to leave it as it is.
Json UpdateSubscription(const Call& call, const std::string& name,
                        const std::function<void(Json& subscription)>& change);
/// Adds the new identifier of a renamed source to the subscriptions that list its former one. That
/// remains listed, because it is commonly given to a replacement.
void SubscribeToRenamedSource(const Call& call, std::string_view source_type,
                              const std::string& from, const std::string& to);
/// Deletes a subscription, and returns it.
Json EraseSubscription(const Call& call, const std::string& name);

}  // namespace sixfold::rds
