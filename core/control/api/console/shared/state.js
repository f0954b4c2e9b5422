// Holds what every page knows about the clusters. console.js updates it before it refreshes the page that is shown.

export const state = {
  clusters: [], // The entries of GET /v1/clusters.
  cluster: null, // The entry of the open cluster.
  status: null, // The response to GET /v1/status of the open cluster, or null if it is not running.
};

/** Returns true if the open cluster has paused, so that it has no instances to ask. */
export function isPaused() {
  return (state.status?.pause?.state ?? "running") !== "running";
}

export function zoneNames() {
  return state.status.storage.map((daemon) => daemon.az);
}

export function writerId() {
  return state.status.instances.find((instance) => instance.coordinator)?.id;
}
