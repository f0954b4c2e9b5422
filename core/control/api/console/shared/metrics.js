// Reads the Prometheus metrics of the open cluster.

import { call } from "./api.js";

let pending = null;

/** Requests the text of all metrics. The parts of a page that ask at the same time share one request. */
export function requestMetrics() {
  return (pending ??= call("GET", "/metrics").finally(() => (pending = null)));
}

/** Returns the samples of one metric in `text`. Each is an object with the labels and the `value`. */
export function samples(text, name) {
  return [...text.matchAll(new RegExp(`^${name}\\{(.*)\\} (\\S+)$`, "gm"))].map(([, labels, value]) => ({
    ...Object.fromEntries([...labels.matchAll(/(\w+)="([^"]*)"/g)].map((match) => match.slice(1))), value: Number(value),
  }));
}
