#include "core/rds/events/subscriptions.h"

#include <absl/strings/ascii.h>

#include <algorithm>

namespace sixfold::rds {
namespace {

constexpr char kSubscriptionsPath[] = "/v1/annotations/event-subscription";
constexpr ErrorCode kSubscriptionNotFound{"SubscriptionNotFound", 404};
constexpr ErrorCode kSubscriptionExists{"SubscriptionAlreadyExist"};
constexpr ErrorCode kSubscriptionQuotaExceeded{"EventSubscriptionQuotaExceeded"};
constexpr size_t kMaxSubscriptions = 20;  // This is the quota of RDS.

/// One lock covers all subscriptions, because the quota does.
NamedLocks::Guard LockSubscriptions(const Call& call) {
  return call.locks.Lock("the event", "subscriptions");
}

void PutSubscription(const Call& call, const Json& subscription, bool is_new) {
  const std::string key = absl::AsciiStrToLower(subscription.value("name", ""));
  call.control.Send(call.control.default_owner(),
                    {.method = "PUT",
                     .path = kSubscriptionsPath,
                     .body = {{"name", key}, {"value", subscription}, {"if_absent", is_new}},
                     .conflict = is_new ? kSubscriptionExists : kSubscriptionQuotaExceeded});
}

}  // namespace

Json ReadSubscriptions(const Call& call) {
  return call.control.Send(call.control.default_owner(), {.path = kSubscriptionsPath})
      .at("annotations");
}

Json ReadSubscription(const Call& call, const std::string& name) {
  const Json subscriptions = ReadSubscriptions(call);
  const auto found = subscriptions.find(absl::AsciiStrToLower(name));
  if (found == subscriptions.end())
    throw AwsError(kSubscriptionNotFound, "Event subscription {} not found.", name);
  return *found;
}

void InsertSubscription(const Call& call, const Json& subscription) {
  const auto lock = LockSubscriptions(call);
  if (ReadSubscriptions(call).size() >= kMaxSubscriptions)
    throw AwsError(kSubscriptionQuotaExceeded, "There can be at most {} event subscriptions.",
                   kMaxSubscriptions);
  PutSubscription(call, subscription, /*is_new=*/true);
}

Json UpdateSubscription(const Call& call, const std::string& name,
                        const std::function<void(Json&)>& change) {
  const auto lock = LockSubscriptions(call);
  Json subscription = ReadSubscription(call, name);
  change(subscription);
  PutSubscription(call, subscription, /*is_new=*/false);
  return subscription;
}

void SubscribeToRenamedSource(const Call& call, std::string_view source_type,
                              const std::string& from, const std::string& to) {
  const auto lock = LockSubscriptions(call);
  for (Json& subscription : ReadSubscriptions(call)) {
    Json& sources = subscription.at("sources");
    const auto lists = [&sources](const Json& id) { return std::ranges::contains(sources, id); };
    if (subscription.value("source_type", "") != source_type || !lists(from) || lists(to)) continue;
    sources.push_back(to);
    PutSubscription(call, subscription, /*is_new=*/false);
  }
}

Json EraseSubscription(const Call& call, const std::string& name) {
  const auto lock = LockSubscriptions(call);
  Json subscription = ReadSubscription(call, name);
  call.control.Send(call.control.default_owner(), {.method = "DELETE",
                                                   .path = kSubscriptionsPath,
                                                   .query = {{"name", absl::AsciiStrToLower(name)}},
                                                   .not_found = kSubscriptionNotFound});
  return subscription;
}

}  // namespace sixfold::rds
