// The dialogs that add, change, restart and remove instances.

import { call, callOwner, clusterId, url } from "../shared/api.js";
import { showDialog } from "../shared/dialog.js";
import { actionButton } from "../shared/elements.js";
import { counted } from "../shared/format.js";
import { state, zoneNames } from "../shared/state.js";
import { classChoices } from "./create_database.js";

const kDrainNote = "Open transactions have 5 seconds to finish. Idle sessions move to another instance; TLS clients must reconnect.";

function findInstance(id) {
  return state.status.instances.find((instance) => instance.id === id);
}

/** Returns the field for a class. Its empty value selects the cluster's capacity range or settings. */
export async function classField(label, value) {
  const serverless = state.status.serverless ? [["db.serverless", "db.serverless"]] : [];
  return { name: "class", label, value, choices: [["", "The cluster's default"], ...serverless, ...(await classChoices())] };
}

function tierField(value) {
  return { name: "tier", label: "Promotion tier", type: "number", min: 0, max: 15, value, required: true, hint: "0 is promoted first, 15 last." };
}

async function addInstance() {
  const { instances } = state.status;
  const load = (az) => instances.filter((instance) => instance.az === az).length;
  showDialog({
    title: instances.length === 0 ? "Add the writer" : "Add a reader", ok: "Add",
    text: "The instance uses the existing copies in its AZ, so no data needs to be copied.",
    fields: [
      { name: "id", label: "Name", required: true, placeholder: `db-${instances.length + 1}` },
      { name: "az", label: "AZ", choices: zoneNames(), value: zoneNames().sort((a, b) => load(a) - load(b))[0] },
      await classField("Class", instances[0]?.class), tierField(1),
      { name: "endpoint", label: "Add an endpoint that leads to this instance", checkbox: true },
    ],
    act: ({ endpoint, ...instance }) => call("POST", "/v1/instances", { ...instance, endpoint: endpoint !== undefined }),
  });
}

export async function modifyInstance(id) {
  const instance = findInstance(id);
  showDialog({
    title: `Modify ${id}`, ok: "Modify", text: "The changes take effect without a restart.",
    fields: [await classField("Class", instance.class), tierField(instance.tier)],
    act: (values) => call("PUT", url`/v1/instances/${id}`, { class: values.class ?? null, tier: values.tier }),
  });
}

/** Sets the key `writer` of every instance, because the first four are writers only while none has it. */
function chooseWriters() {
  const instances = state.status.instances.filter((instance) => !instance.scaled);
  showDialog({
    title: "Choose the writers", ok: "Save", text: "Up to four instances can accept writes. The coordinator does so until the next failover.",
    fields: instances.map(({ id, role }) => ({ name: id, label: id, checkbox: true, value: role === "writer" })),
    act: (values) => callOwner("PUT", url`/v1/clusters/${clusterId}`, {
      config: { instances: Object.fromEntries(instances.map(({ id }) => [id, { writer: values[id] ? true : null }])) },
    }),
  });
}

export function rebootInstance(id) {
  const failsOver = findInstance(id).coordinator && state.status.instances.length > 1;
  showDialog({
    title: `Reboot ${id}?`, ok: "Reboot",
    text: (failsOver ? "This instance is the writer, so the cluster fails over to a reader first. " : "") + kDrainNote,
    act: () => call("POST", url`/v1/instances/${id}/reboot`, {}),
  });
}

export function removeInstance(id) {
  showDialog({
    title: `Remove ${id}?`, ok: "Remove", danger: true,
    text: `This closes its ${counted(findInstance(id).sessions, "session")}, and removes it and its instance endpoints from the configuration. ` +
      "The cluster's data is not affected.",
    act: () => call("DELETE", url`/v1/instances/${id}`, { cascade: true }),
  });
}

function failOver(readers) {
  const isMultimaster = state.status.engine_mode === "multimaster";
  showDialog({
    title: "Fail over?", ok: "Fail over", text: `${isMultimaster ? "Another writer becomes the coordinator" : "A reader is promoted to writer"}. ${kDrainNote}`,
    fields: [{ name: "to", label: isMultimaster ? "New coordinator" : "New writer", choices: [["", isMultimaster ? "the best writer" : "the best reader"], ...readers] }],
    act: (request) => call("POST", "/v1/failover", request),
  });
}

export function failOverButton() {
  const readers = () => state.status.instances.filter((instance) => !instance.coordinator).map((instance) => instance.id);
  return actionButton("Fail over…", "operator", () => failOver(readers()), { obstacle: readers().length === 0 && "The cluster has no reader." });
}

/** Returns the buttons that change the list of instances. */
export function instanceListActions() {
  return [actionButton(state.status.instances.length === 0 ? "Add the writer…" : "Add a reader…", "admin", addInstance),
    ...(state.status.engine_mode === "multimaster" ? [actionButton("Choose the writers…", "admin", chooseWriters)] : [])];
}
