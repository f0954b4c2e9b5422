// The access keys and the API tokens. A secret is shown once, until the user leaves the page.

import { callOwner, hasRole, Polled, token, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { $, actionButton, actionsCell, badge, code, copyable, definitionList, element, hint, nowrapCell, show, showList } from "../shared/elements.js";
import { localTime, splitList } from "../shared/format.js";

const kRoleField = { name: "role", label: "Role", choices: ["viewer", "operator", "admin"] };
const keys = new Polled(() => callOwner("GET", "/v1/keys"), { keys: [] });
const tokens = new Polled(() => callOwner("GET", "/v1/tokens"), { tokens: [] });

function showSecret(container, pairs) {
  show(container, element("p", {}, "Copy this now. The console does not show it again."),
    definitionList(pairs.map(([name, value]) => [name, copyable(value, `the ${name.toLowerCase()}`)])));
  container.querySelector("button").focus();
}

function createKey() {
  showDialog({
    title: "Create an access key", ok: "Create", text: "The key is valid for all clusters until you revoke it.",
    fields: [kRoleField, { name: "users", label: "Database users (optional)", placeholder: "app, report",
      hint: "The key can log in as these IAM users. Without a list, an admin key can log in as any, and other keys as none." }],
    act: ({ role, users }) => callOwner("POST", "/v1/keys", { role, db_users: users && splitList(users) }),
    then: ({ key }) => showSecret($("new-key"), [["Access key ID", key.access_key], ["Secret access key", key.secret_key]]),
  });
}

function revokeKey(id) {
  showDialog({
    title: `Revoke access key ${id}?`, ok: "Revoke", danger: true, text: "Requests and logins that are signed with it are refused from now on.",
    act: () => callOwner("DELETE", url`/v1/keys/${id}`),
  });
}

function createToken() {
  showDialog({
    title: "Create a token", ok: "Create", text: "Anyone who has the token has its role in all clusters of this console.",
    fields: [kRoleField, { name: "hours", label: "Valid for (hours)", type: "number", min: 1, value: 24, required: true }],
    act: (request) => callOwner("POST", "/v1/tokens", request),
    then: (issued) => showSecret($("new-token"), [["Token", issued.token], ["Login link", `${location.origin}/#${issued.token}`]]),
  });
}

function isOwnToken(id) {
  return token().split("-")[3] === id;
}

function revokeToken(id) {
  showDialog({
    title: `Revoke token ${id}?`, ok: "Revoke", danger: true,
    text: isOwnToken(id) ? "This is your own token, so you will be logged out." : "Requests with it are refused from now on.",
    act: () => callOwner("DELETE", url`/v1/tokens/${id}`),
  });
}

function keyRow({ access_key: id, role, db_users: users, source, state }) {
  return [nowrapCell(code(id)), nowrapCell(role), users ? users.join(", ") || "none" : role === "admin" ? "any" : "none",
    nowrapCell(source === "file" ? "configuration file" : "created"), nowrapCell(badge(state, state === "valid" ? "good" : "quiet")),
    actionsCell(state === "valid" && actionButton("Revoke…", "admin", () => revokeKey(id), { key: id }))];
}

function tokenRow({ id, role, until }) {
  return [nowrapCell(code(id), isOwnToken(id) && " (yours)"), nowrapCell(role), localTime(until * 1000),
    actionsCell(actionButton("Revoke…", "admin", () => revokeToken(id), { key: id }))];
}

export async function refreshAccess() {
  show($("key-actions"), actionButton("Create an access key…", "admin", createKey));
  show($("token-actions"), actionButton("Create a token…", "admin", createToken));
  if (!hasRole("admin")) return [$("keys"), $("tokens")].forEach((list) => show(list, hint("This list requires the role admin.")));
  await Promise.all([keys.refresh(), tokens.refresh()]);
  showList($("keys"), keys, ["Access key ID", "Role", "Database users", "Origin", "State", "Actions"], keys.value.keys.map(keyRow),
    "There are no access keys.");
  showList($("tokens"), tokens, ["Token ID", "Role", "Expires", "Actions"], tokens.value.tokens.map(tokenRow), "There are no tokens.");
}

addEventListener("hashchange", () => [$("new-key"), $("new-token")].forEach((secret) => secret.replaceChildren()));
