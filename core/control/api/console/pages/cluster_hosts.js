// The hosts of the open cluster, if it has several, and the revision of the configuration that each has applied.

import { call, Polled, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, badge, copyable, element, nowrapCell, numberCell, show, showList, table } from "../shared/elements.js";
import { bytes, localTime } from "../shared/format.js";
import { state, zoneNames } from "../shared/state.js";

const kTones = { up: "good", unreachable: "bad" };
const hosts = new Polled(() => call("GET", "/v1/hosts"), { hosts: [] });

function showJoinCommand({ token, until }) {
  show($("join-command"), element("p", {}, `Run this on the new host before ${localTime(until * 1000)}. The console does not show it again.`),
    copyable(`sixfoldctl join ${token}`, "the command"));
}

function addHost() {
  showDialog({
    title: "Add a host", ok: "Add", text: "The host joins with a token that works once, within an hour.",
    fields: [{ name: "name", label: "Name", required: true }, { name: "address", label: "IP address or DNS name", required: true },
      { name: "az", label: "AZ", choices: zoneNames() }],
    act: (host) => call("POST", "/v1/hosts", host),
    then: showJoinCommand,
  });
}

function removeHost(name) {
  showDialog({
    title: `Remove host ${name}?`, ok: "Remove", danger: true, text: "Its instances are removed too, and its certificate is no longer accepted.",
    act: () => call("DELETE", url`/v1/hosts/${name}`),
  });
}

function hostRow(host) {
  const up = host.state === "up";
  const obstacle = host.storage_nodes.length > 0 ? "The host has storage." : host.self && "Use the console of another host.";
  return [nowrapCell(host.leader ? `${host.name} (leader)` : host.name), host.address, host.az, badge(host.state, kTones[host.state]),
    host.storage_nodes.join(", "), host.instances.join(", "), numberCell(up ? bytes(host.available_memory_bytes) : ""),
    numberCell(up ? `${host.load.toFixed(1)} of ${host.cpus}` : ""), numberCell(host.revision ?? ""),
    element("span", { class: "bad-text" }, host.problem || ""),
    actionsCell(actionButton("Remove…", "admin", () => removeHost(host.name), { key: host.name, obstacle }))];
}

function etcdRow(member) {
  return [nowrapCell(member.endpoint), member.up ? badge("up", "good") : badge("unavailable", "bad"),
    numberCell(member.bytes ? bytes(member.bytes) : ""), element("span", { class: "bad-text" }, state.status.etcd.alarms.join(", "))];
}

export async function refreshClusterHosts() {
  if (state.status.etcd) show($("etcd-members"), table(["etcd member", "State", "Size", "Alarms"], state.status.etcd.members.map(etcdRow)));
  await hosts.refresh();
  $("hosts-section").hidden = hosts.value.hosts.length === 0;
  showList($("cluster-hosts"), hosts, ["Host", "Address", "AZ", "State", "Storage", "Instances", "Free memory", "Load", "Revision", "Problem", "Actions"],
    hosts.value.hosts.map(hostRow));
  show($("host-actions"), actionButton("Add a host…", "admin", addHost));
}

addEventListener("hashchange", () => $("join-command").replaceChildren());
