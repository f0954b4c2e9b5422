// Names the annotations with which the RDS API identifies one particular cluster or instance. A
// copy of the cluster does not inherit them.
#pragma once

#include <string_view>

namespace sixfold::control {

/// These hold the identifier in the RDS API if it differs from the ID. Unlike a change of the ID,
/// a change of the identifier needs no restart.
inline constexpr char kClusterIdentifierAnnotation[] = "DBClusterIdentifier";
inline constexpr char kInstanceIdentifierAnnotation[] = "DBInstanceIdentifier";

/// Precedes the name of a parameter whose change waits for the maintenance window.
inline constexpr char kPendingAnnotationPrefix[] = "Pending";

inline bool IsInheritedAnnotation(std::string_view name) {
  // Deleting a copy must not delete the secret with its source's master password.
  return name != "MasterUserSecretArn" && name != kClusterIdentifierAnnotation &&
         name != kInstanceIdentifierAnnotation && !name.starts_with(kPendingAnnotationPrefix);
}

}  // namespace sixfold::control
