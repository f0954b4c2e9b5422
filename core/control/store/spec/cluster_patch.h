// A cluster patch is a JSON object that changes the configuration of a cluster. It has the keys of
// the configuration file and the rules of a JSON merge patch (RFC 7396): mappings are merged key by
// key, and null removes a key. Two further keys stand for keys of all TCP endpoints: `port` and
// `allow`.
//
// For an existing cluster, `instances` and `endpoints` map the names of entries to their patches.
// For a new cluster they are lists, as in the file (fleet/lifecycle/cluster_definition.h). A
// mapping of `instances` patches the instances that a new cluster inherits.
//
// These functions check only the shape of a patch. The configuration parser validates its values.
#pragma once

#include <functional>
#include <span>
#include <string_view>

#include "core/cluster/config/cluster_config.h"
#include "core/control/store/spec/cluster_spec.h"

namespace sixfold::control {

using ClusterPatch = SpecValue;

/// The keys that determine the engine, the first account and the first database of a volume.
inline constexpr std::string_view kInitialDataKeys[] = {"engine", "master_user",
                                                        "master_auth_plugin", "database_name"};

/// Returns InvalidArgument unless `patch` has only keys that can be changed or are in `also`.
Status CheckClusterPatch(const ClusterPatch& patch, std::span<const std::string_view> also = {});

/// Checks the patch of a new cluster, which may also have kInitialDataKeys and `encryption`.
Status CheckNewClusterPatch(const ClusterPatch& patch);

/// Returns an error unless an endpoint can move to a new address.
using CheckAddress = std::function<Status(const ListenAddress& address)>;
/// Applies a checked patch to an existing cluster. It ignores the key
/// `master_password`, because the password is stored in the volume.
Status ApplyClusterPatch(ClusterSpec& spec, const ClusterConfig& cluster, const ClusterPatch& patch,
                         const CheckAddress& check_address);

}  // namespace sixfold::control
