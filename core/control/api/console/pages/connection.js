// The details that a client needs to connect to the open cluster.

import { call, clusterId } from "../shared/api.js";
import { $, actionButton, copyable, definitionList, download, hint, show, showNotice } from "../shared/elements.js";
import { state } from "../shared/state.js";

/** Splits an address. An endpoint that listens on all interfaces is reached under the name of the console's host. */
function hostAndPort(address) {
  const colon = address.lastIndexOf(":");
  const host = address.slice(0, colon);
  return { host: ["0.0.0.0", "[::]", "::"].includes(host) ? location.hostname : host, port: address.slice(colon + 1) };
}

function shellWord(text) {
  return /^[\w./:-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

function psqlRows(address, { master_user: user, database_name: database }) {
  const path = address.match(/^unix:(.*)\/\.s\.PGSQL\.(\d+)$/);
  const { host, port } = path ? { host: encodeURIComponent(path[1]), port: path[2] } : hostAndPort(address);
  const url = `postgresql://${encodeURIComponent(user)}@${host}:${port}/${encodeURIComponent(database || "postgres")}`;
  return [["psql", copyable(`psql ${shellWord(url)}`, "the psql command")], ["URL", copyable(url, "the URL")]];
}

function mysqlRows(address, { master_user: user, database_name: database }) {
  const login = `-u ${shellWord(user)} -p${database ? ` ${shellWord(database)}` : ""}`;
  if (address.startsWith("unix:")) return [["mysql", copyable(`mysql -S ${shellWord(address.slice(5))} ${login}`, "the mysql command")]];
  const { host, port } = hostAndPort(address);
  return [
    ["mysql", copyable(`mysql -h ${shellWord(host.replace(/[[\]]/g, ""))} -P ${port} ${login}`, "the mysql command")],
    ["URL", copyable(`mysql://${encodeURIComponent(user)}@${host}:${port}/${encodeURIComponent(database)}`, "the URL")],
  ];
}

function endpointRow(name, endpoint) {
  if (!endpoint) return false;
  const { host, port } = hostAndPort(endpoint.address);
  return [name, copyable(`${host}:${port}`, `the ${name.toLowerCase()}`)];
}

function downloadCertificate() {
  call("GET", "/v1/ca_certificate").then(({ certificate }) => download(`${clusterId}-ca.pem`, certificate), (error) => showNotice(error.message));
}

export function showConnection() {
  const [writer, reader] = ["cluster", "reader"].map((type) => state.status.endpoints.find((endpoint) => endpoint.type === type));
  const { config } = state.cluster;
  const clientRows = state.status.engine === "aurora-postgresql" ? psqlRows : mysqlRows;
  show($("connection"), !writer && hint("The cluster has no endpoint that leads to the writer. Add one of the type cluster."),
    definitionList([
      endpointRow("Writer endpoint", writer), endpointRow("Reader endpoint", reader),
      ["Master user", copyable(config.master_user, "the master user")],
      ["CA certificate", actionButton("Download", "viewer", downloadCertificate, { key: "ca" })],
    ]),
    definitionList([
      ...(writer ? clientRows(writer.address, config) : []),
      ["On this host", copyable(`sixfoldctl --cluster ${clusterId} sql`, "the sixfoldctl command")],
    ]));
}
