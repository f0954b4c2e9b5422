// Secrets stores the secrets of all clusters as the records "secret/<name>" of the first cluster's
// ResourceStore. The values are not encrypted.
//
// A secret whose deletion has been scheduled cannot be changed. After its recovery period it is no
// longer visible, and the next change of any secret removes its record.
//
// A change is durable when its callback runs. All methods run on the event loop's thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/control/fleet/credentials/secret.h"
#include "core/control/host/supervisor/callbacks.h"

namespace sixfold::control {

class ResourceStore;

class Secrets {
 public:
  static constexpr int64_t kDefaultRecoveryDays = 30;

  /// The references must outlive the object.
  Secrets(const Clock& clock, ResourceStore& store) : clock_(clock), store_(store) {}

  /// Returns the secrets in the order of their names, or only the one with this name if it is not
  /// empty. Returns Unavailable until the store has been read.
  StatusOr<std::vector<Secret>> List(const std::string& name) const;
  /// Returns NotFound if there is no secret with this ID.
  StatusOr<Secret> Find(const std::string& id) const;

  /// Fails with AlreadyExists if the name is in use, unless the call repeats an earlier one.
  void Create(const std::string& name, const std::string& managed_by, const SecretChange& contents,
              const ResultCallback<Secret>& done);
  void Change(const std::string& id, const SecretChange& change,
              const ResultCallback<Secret>& done);
  /// Schedules the deletion in 7 to 30 days, or deletes the secret now if `recovery_days` is 0.
  void Delete(const std::string& id, int64_t recovery_days, const ResultCallback<Secret>& done);
  /// Cancels a scheduled deletion.
  void Restore(const std::string& id, const ResultCallback<Secret>& done);

 private:
  /// Returns the new state of one secret, given all of them. It may run several times.
  using Edit = std::function<StatusOr<Secret>(const std::vector<Secret>& secrets, int64_t now_us)>;

  void Store(Edit edit, const ResultCallback<Secret>& done);

  const Clock& clock_;
  ResourceStore& store_;
};

}  // namespace sixfold::control
