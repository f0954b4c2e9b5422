// Maps the parameters of Aurora that are not plain values of Sixfold's system variables.
//
// 1. Another spelling of a variable, such as gtid-mode or log_slow_slave_statements, sets it.
// 2. A parameter that has no variable here, such as aws_default_s3_role, is only stored.
// 3. A formula, such as {DBInstanceClassMemory*3/4}, is stored and leaves its variable at the
//    default, which for the sizes that matter follows the instance class.
// 4. A rule for passwords, such as validate_password.length, turns their validation on, unless the
//    group says whether to validate them. That variable is then described with the source "system".
//
// Clients must read back what they wrote. The group therefore gets a tag for each such parameter,
// whose key is "rds:parameter:<name>" and whose value is "<apply method> <value>". Users cannot set
// keys with that prefix, and the RDS API does not list them.
#pragma once

#include <string>

#include "core/rds/protocol/pagination.h"

namespace sixfold::rds {

class AuroraParameters {
 public:
  /// `engine` has the shape `Parameter` of each system variable. It must outlive the object.
  explicit AuroraParameters(const KeyedItems& engine) : engine_(engine) {}

  /// Adds a parameter to `change`, the body of the native request that modifies `group`. Throws if
  /// it is static but to be applied immediately, or if it promises protection that it would not
  /// give.
  void Set(const Json& group, const std::string& name, const std::string& value,
           const std::string& method, Json* change) const;
  /// Does the same for a parameter that returns to its default.
  void Reset(const Json& group, const std::string& name, Json* change) const;
  /// Completes `change` according to item 4 above. Call it after Set() and Reset().
  void EnforcePasswordRules(const Json& group, Json* change) const;
  /// Replaces the variables in `items` with the parameters as they were written.
  void Describe(const Json& group, KeyedItems* items) const;

 private:
  /// Returns the name of the variable for a parameter, or `name` itself if there is none.
  std::string VariableOf(const std::string& name) const;
  bool IsOnlyStored(const std::string& name) const;

  const KeyedItems& engine_;
};

/// Returns those tags of a native group that record parameters.
Json ParameterTags(const Json& group);

}  // namespace sixfold::rds
