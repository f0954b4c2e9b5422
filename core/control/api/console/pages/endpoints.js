// The endpoints of the open cluster, and their allow-lists.

import { call, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, code, nowrapCell, show, table } from "../shared/elements.js";
import { splitList } from "../shared/format.js";
import { isPaused, state } from "../shared/state.js";

const kConfigNote = "The change applies to new connections. Existing connections are not affected.";

function findEndpoint(name) {
  return state.status.endpoints.find((endpoint) => endpoint.name === name);
}

function addEndpoint() {
  showDialog({
    title: "Add an endpoint", ok: "Add",
    text: "An endpoint is an address that clients connect to. A custom endpoint routes to the instances that you list.",
    fields: [
      { name: "name", label: "Name", required: true },
      { name: "type", label: "Type", choices: ["reader", "cluster", "custom", "instance"] },
      { name: "listen", label: "Address", placeholder: "127.0.0.1:3310", hint: "If it is empty, a free address is chosen." },
      { name: "members", label: "Instances", required: true, placeholder: "db-2, db-3", when: ({ type }) => type === "custom" },
      { name: "role", label: "Required role", choices: ["any", "reader"], when: ({ type }) => type === "custom" },
      { name: "instance", label: "Target instance", choices: state.status.instances.map(({ id }) => id), when: ({ type }) => type === "instance" },
    ],
    act: ({ members, ...endpoint }) => call("POST", "/v1/endpoints", { ...endpoint, members: members && splitList(members) }),
  });
}

function changeEndpoint(name) {
  const endpoint = findEndpoint(name);
  const custom = endpoint.type === "custom";
  showDialog({
    title: `Change endpoint ${name}`, ok: "Change", text: kConfigNote,
    fields: [
      { name: "listen", label: "Address", value: endpoint.address, required: true },
      { name: "aliases", label: "Aliases", value: endpoint.aliases?.join(", "), hint: "Further names for the server certificate." },
      { name: "readiness", label: "Readiness port", value: endpoint.readiness_port, hint: "The port for the checks of a load balancer." },
      ...(custom ? [
        { name: "instances", label: "Instances", value: (endpoint.exclude ?? endpoint.members).join(", "), required: true },
        { name: "mode", label: "List mode", choices: ["include", "exclude"], value: endpoint.exclude ? "exclude" : "include" },
        { name: "role", label: "Required role", choices: ["any", "reader"], value: endpoint.role },
      ] : []),
    ],
    act: ({ listen, aliases, readiness, instances, mode, role }) => {
      const changes = { aliases: aliases ? splitList(aliases) : null, readiness_port: readiness || null };
      if (listen !== endpoint.address) changes.listen = listen;
      const names = custom && splitList(instances);
      if (custom) Object.assign(changes, { role }, mode === "include" ? { members: names, exclude: null } : { members: null, exclude: names });
      return call("PUT", url`/v1/endpoints/${name}`, changes);
    },
  });
}

function changeAllowList(name) {
  const { allow } = findEndpoint(name);
  showDialog({
    title: `Allowed clients of ${name}`, ok: "Save", text: kConfigNote,
    fields: [
      { name: "mode", label: "Accept connections from", value: !allow ? "any" : allow.length > 0 ? "listed" : "none",
        choices: [["any", "any address"], ["listed", "the listed ranges"], ["none", "no address"]] },
      { name: "ranges", label: "CIDR ranges", value: allow?.join(", "), required: true, placeholder: "10.0.0.0/8, 127.0.0.1/32",
        when: ({ mode }) => mode === "listed" },
    ],
    act: ({ mode, ranges = "" }) => call("PUT", url`/v1/endpoints/${name}`, { allow: mode === "any" ? null : splitList(ranges) }),
  });
}

function removeEndpoint(name) {
  const endpoint = findEndpoint(name);
  const last = endpoint.type === "cluster" && state.status.endpoints.filter(({ type }) => type === "cluster").length === 1;
  showDialog({
    title: `Remove endpoint ${name}?`, ok: "Remove", danger: true,
    text: `${endpoint.address} will no longer accept connections. Existing connections stay open.`,
    fields: last ? [{ name: "force", label: "Force: this is the last cluster endpoint, and no address will follow the writer", checkbox: true }] : [],
    act: ({ force }) => call("DELETE", url`/v1/endpoints/${name}`, { force: force !== undefined }),
  });
}

function endpointRow({ name, type, role, address, targets, allow }) {
  const button = (label, act, obstacle) => actionButton(label, "admin", () => act(name), { key: name, obstacle });
  const isSocket = address.startsWith("unix:") && "File permissions protect a Unix socket.";
  return [nowrapCell(name), nowrapCell(role === "reader" ? "custom (readers)" : type), nowrapCell(code(address)),
    isPaused() ? "paused" : targets.join(", ") || "none",
    allow ? allow.join(", ") || "no address" : "any address",
    actionsCell(button("Change…", changeEndpoint), button("Allow-list…", changeAllowList, isSocket), button("Remove…", removeEndpoint))];
}

export function showEndpoints() {
  show($("endpoints"), table(["Endpoint", "Type", "Address", "Targets", "Allowed clients", "Actions"], state.status.endpoints.map(endpointRow)));
  show($("endpoint-actions"), actionButton("Add an endpoint…", "admin", addEndpoint));
}
