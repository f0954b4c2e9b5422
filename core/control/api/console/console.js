// The entry point of the web console: logging in, choosing the page, and polling the API every two seconds.
//
// Each module in pages/ fills a part of index.html, and exports a function that refreshes it. Only the parts that are shown
// are refreshed. No refresh resumes a paused cluster.

import { refreshAccess } from "./pages/access.js";
import { refreshBackups } from "./pages/backups.js";
import { refreshClusters, showClusterHeader } from "./pages/clusters.js";
import { showCertificates } from "./pages/certificates.js";
import { showConnection } from "./pages/connection.js";
import { showEndpoints } from "./pages/endpoints.js";
import { refreshEvents } from "./pages/events.js";
import { refreshBlueGreen } from "./pages/blue_green.js";
import { refreshGlobalClusters } from "./pages/global_clusters.js";
import { refreshHistory } from "./pages/history.js";
import { refreshClusterHosts } from "./pages/cluster_hosts.js";
import { refreshHost } from "./pages/host.js";
import { refreshLoad } from "./pages/load.js";
import { refreshLogs } from "./pages/logs.js";
import { refreshOperations } from "./pages/operations.js";
import { refreshParameterGroups } from "./pages/parameter_groups.js";
import { refreshParameters } from "./pages/parameters.js";
import { refreshPublishing } from "./pages/publishing.js";
import { showQueryEditor } from "./pages/query_editor.js";
import { refreshScaling } from "./pages/scaling.js";
import { refreshSessions } from "./pages/sessions.js";
import { showSettings } from "./pages/settings.js";
import { refreshSummary } from "./pages/summary.js";
import { refreshTables } from "./pages/tables.js";
import { refreshUpgrade } from "./pages/upgrade.js";
import { refreshUsage } from "./pages/usage.js";
import { refreshZones } from "./pages/zones.js";
import { call, callOwner, clusterId, Polled, token, Unauthorized } from "./shared/api.js";
import { $, element, showNotice } from "./shared/elements.js";
import { state } from "./shared/state.js";

const kRefreshMs = 2000;
const kGlobalPages = {
  databases: { title: "Databases", parts: [refreshClusters, () => refreshOperations($("cluster-operations"))] },
  "blue-green": { title: "Blue/green", parts: [refreshBlueGreen, () => refreshOperations($("blue-green-operations"))] },
  "global-clusters": { title: "Global clusters", parts: [refreshGlobalClusters, () => refreshOperations($("global-operations"))] },
  "parameter-groups": { title: "Parameter groups", parts: [refreshParameterGroups] },
  usage: { title: "Usage", parts: [refreshUsage] },
  access: { title: "Access", parts: [refreshAccess] },
};
const kClusterPages = {
  overview: { title: "Overview", parts: [refreshSummary, showConnection, showEndpoints, refreshZones, refreshClusterHosts, showCertificates] },
  query: { title: "Query editor", parts: [showQueryEditor] },
  sessions: { title: "Sessions", parts: [refreshSessions] },
  monitoring: { title: "Monitoring", parts: [refreshHistory, refreshLoad, refreshTables, refreshHost] },
  scaling: { title: "Scaling", parts: [refreshScaling] },
  parameters: { title: "Parameters", parts: [refreshParameters] },
  logs: { title: "Logs and events", parts: [refreshEvents, refreshLogs, refreshPublishing] },
  backups: { title: "Backups", parts: [refreshBackups] },
  settings: { title: "Settings", parts: [refreshUpgrade, showSettings] },
};
const pages = clusterId === null ? kGlobalPages : kClusterPages;

function currentPage() {
  const name = location.hash.slice(2);
  return Object.hasOwn(pages, name) ? name : Object.keys(pages)[0];
}

// ---- refreshing ----

function showProblem(error) {
  if (!(error instanceof Unauthorized)) $("problem").textContent = error.message;
}

/** Requests the list of clusters, and the status of the open cluster unless it has no processes to report on. */
async function requestState() {
  const { clusters } = await callOwner("GET", "/v1/clusters");
  const cluster = clusters.find(({ id }) => id === clusterId) ?? null;
  return { clusters, cluster, status: cluster?.state === "available" && cluster.state_reached ? await call("GET", "/v1/status") : null };
}
const polledState = new Polled(requestState, state);

function showPage() {
  const name = currentPage();
  const usable = clusterId === null || state.status !== null;
  for (const page of document.querySelectorAll(".page")) page.hidden = !usable || page.id !== `${name}-page`;
  for (const link of document.querySelectorAll("nav a")) link.setAttribute("aria-current", link.dataset.page === name && "page");
  document.title = [pages[name].title, clusterId, "Sixfold"].filter(Boolean).join(" · ");
  if (clusterId !== null) showClusterHeader();
  // The parts are independent, so a slow request delays only its own.
  for (const refreshPart of usable ? pages[name].parts : []) Promise.resolve().then(refreshPart).catch(showProblem);
}

async function refresh() {
  if (!token() || !(await polledState.refresh()) || !token()) return;
  $("problem").textContent = polledState.error && `The page is not up to date: ${polledState.error}`;
  if (polledState.error) return;
  Object.assign(state, polledState.value);
  document.querySelector("main").hidden = $("global-pages").hidden = $("log-out").hidden = false;
  showPage();
}

// ---- logging in ----

function showLogIn(problem) {
  sessionStorage.removeItem("token");
  document.querySelector("main").hidden = $("global-pages").hidden = $("log-out").hidden = true;
  $("log-in").hidden = false;
  $("log-in").querySelector(".problem").textContent = problem ?? "";
  $("problem").textContent = "";
  $("token").focus();
}

function logIn(newToken) {
  sessionStorage.setItem("token", newToken);
  $("log-in").hidden = true;
  document.dispatchEvent(new Event("changed"));
}

/** A link from `sixfoldctl console` carries the token in its fragment, which browsers do not send to the server. */
function takeTokenFromLink() {
  if (!/^#[^/]/.test(location.hash)) return;
  const fromLink = location.hash.slice(1);
  history.replaceState(null, "", location.pathname + location.search);
  logIn(fromLink);
}

$("log-in").addEventListener("submit", (event) => {
  event.preventDefault();
  logIn($("token").value.trim());
  $("token").value = "";
});
// Reloading removes the cluster's data from the page.
$("log-out").addEventListener("click", () => {
  sessionStorage.removeItem("token");
  location.reload();
});
document.addEventListener("unauthorized", (event) => showLogIn(event.detail));

// ---- startup ----

function addLinks(nav, linked, base) {
  nav.append(...Object.entries(linked).map(([name, { title }]) => element("a", { href: `${base}#/${name}`, "data-page": name }, title)));
}

addLinks($("global-pages"), kGlobalPages, "/");
addLinks($("cluster-pages"), kClusterPages, "");
$("dismiss").addEventListener("click", () => showNotice());
document.addEventListener("changed", refresh);
document.addEventListener("visibilitychange", () => document.hidden || refresh());
addEventListener("hashchange", () => {
  takeTokenFromLink();
  showNotice();
  if (polledState.loaded) showPage();
});
takeTokenFromLink();
if (token()) refresh();
else showLogIn();
setInterval(() => document.hidden || refresh(), kRefreshMs);
