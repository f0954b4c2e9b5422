// Defines the roles that exist in every cluster, and that permit the use of external services.
//
// They are part of the program, so every volume has them without an upgrade. AccountSet::Find()
// returns them, but AccountSet::accounts() lists one only after a statement has changed it, for
// example by granting it a privilege. They cannot be dropped or renamed.
#pragma once

#include <string_view>

#include "core/engine/catalog/accounts.h"

namespace sixfold::catalog {

/// The names are those of Amazon Aurora. The host of each role is "%".
inline constexpr std::string_view kBuiltinRoleNames[] = {
    "AWS_LOAD_S3_ACCESS",   "AWS_SELECT_S3_ACCESS", "AWS_LAMBDA_ACCESS",
    "AWS_SAGEMAKER_ACCESS", "AWS_BEDROCK_ACCESS",   "AWS_COMPREHEND_ACCESS"};

/// Returns the unchanged definition of a built-in role, or null if there is none with this name.
const Account* FindBuiltinRole(std::string_view user, std::string_view host);

}  // namespace sixfold::catalog
