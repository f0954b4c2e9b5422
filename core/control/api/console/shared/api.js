// Sends requests to the HTTP API with the user's token.
// The URL of a page names the cluster that it shows, as in /?cluster=shop, so the cluster never changes while a page is loaded.

const kRoles = ["viewer", "operator", "admin"];
const kReadTimeoutMs = 75000; // Longer than sixfoldd waits for an instance or a bucket.

/** The ID of the cluster that is open, or null on the pages that cover all clusters. */
export const clusterId = new URLSearchParams(location.search).get("cluster");

/** Reports that the token is missing or no longer valid. */
export class Unauthorized extends Error {}

export function token() {
  return sessionStorage.getItem("token") ?? "";
}

/** Returns true if the token, which has the form sixfold-ROLE-..., has at least the given role. */
export function hasRole(role) {
  return kRoles.indexOf(token().split("-")[1]) >= kRoles.indexOf(role);
}

/** Sends a request that concerns no single cluster. Returns parsed JSON, or else text. */
export async function callOwner(method, path, body) {
  const response = await fetch(path, {
    method,
    headers: { Authorization: `Bearer ${token()}` },
    body: body === undefined ? undefined : JSON.stringify(body),
    signal: method === "GET" ? AbortSignal.timeout(kReadTimeoutMs) : undefined,
  }).catch(() => {
    throw new Error("sixfoldd does not respond.");
  });
  const result = await (response.headers.get("Content-Type") === "application/json" ? response.json() : response.text());
  if (response.status === 401 || response.status === 429) {
    document.dispatchEvent(new CustomEvent("unauthorized", { detail: result.error }));
    throw new Unauthorized(result.error);
  }
  if (!response.ok) throw new Error(result.detail ?? result.error ?? result);
  return result;
}

/** Sends a request to the open cluster. */
export function call(method, path, body) {
  return callOwner(method, `${path}${path.includes("?") ? "&" : "?"}target_cluster=${encodeURIComponent(clusterId)}`, body);
}

/** Builds a path from a template, and percent-encodes the values in it. Example: url`/v1/instances/${id}` */
export function url(parts, ...values) {
  return String.raw(parts, ...values.map(encodeURIComponent));
}

/** Holds the latest result of a request that is repeated. If the request fails, it keeps the result and notes the error. */
export class Polled {
  error = "";
  loaded = false;
  #request;
  #intervalMs;
  #requestedMs = -Infinity;
  #pending = 0;
  #generation = 0;

  /** `request` returns a promise of the result. It is called at most once in `intervalMs`. */
  constructor(request, initialValue, intervalMs = 0) {
    this.#request = request;
    this.value = initialValue;
    this.#intervalMs = intervalMs;
    document.addEventListener("changed", () => this.expire());
  }

  /** Makes the next refresh send a request, and discards the response to any earlier one. */
  expire() {
    this.#requestedMs = -Infinity;
    this.#pending = 0;
    ++this.#generation;
  }

  /** Repeats the request if that is due and none is in progress. Returns true if it did. */
  async refresh() {
    if (this.#pending > 0 || performance.now() - this.#requestedMs < this.#intervalMs) return false;
    const generation = this.#generation;
    this.#requestedMs = performance.now();
    ++this.#pending;
    const outcome = await this.#request().then((value) => ({ value, error: "", loaded: true }), (error) => ({ error: error.message }));
    if (generation !== this.#generation) return false;
    --this.#pending;
    Object.assign(this, outcome);
    return true;
  }
}
