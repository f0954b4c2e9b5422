// The form that creates a cluster with an empty volume, and the fields for capacity that it shares with the scaling page.

import { callOwner, Polled, url } from "../shared/api.js";
import { newPassword, passwordFields, showDialog } from "../shared/dialog.js";
import { bytes, splitList } from "../shared/format.js";

const kDefaultClass = "db.t4g.medium";
const kPostgresql = "aurora-postgresql";
const kEngineChoices = [["8.4", "MySQL 8.4"], ["8.0", "MySQL 8.0"], [kPostgresql, "PostgreSQL (experimental)"]];
const classes = new Polled(() => callOwner("GET", "/v1/instance_classes"), { classes: [] });

/** Returns the provisioned instance classes as choices of a field. */
export async function classChoices() {
  if (!classes.loaded) await classes.refresh();
  return classes.value.classes.map((one) => [one.name, `${one.name} (${one.workers} vCPUs, ${bytes(one.memory_bytes)})`]);
}

/** Returns the fields of a capacity range. They apply if the function `when` says so. */
export function capacityFields({ min_acu: min, max_acu: max, pause_after_s: pauseAfter }, when = () => true) {
  const acu = { type: "number", step: 0.5, required: true, half: true, when };
  return [
    { name: "min_acu", label: "Minimum capacity (ACU)", value: min, min: 0, hint: "With 0, an idle cluster pauses.", ...acu },
    { name: "max_acu", label: "Maximum capacity (ACU)", value: max, min: 0.5, hint: "One ACU is 2 GiB of memory.", ...acu },
    { name: "pause_after_s", label: "Pause after (seconds without connections)", type: "number", min: 1, value: pauseAfter, required: true,
      when: (values) => when(values) && values.min_acu === 0 },
  ];
}

function creationRequest(values) {
  const { id, min_acu, max_acu, pause_after_s } = values;
  const serverless = values.capacity === "serverless";
  return {
    id, inherit: "storage", deletion_protection: values.protect !== undefined,
    config: {
      master_user: values.master_user, master_password: newPassword(values), database_name: values.database_name,
      ...(values.engine_version === kPostgresql ? { engine: kPostgresql } : { engine_version: values.engine_version }),
      parameters: values.lower_case === undefined ? undefined : { lower_case_table_names: "1" },
      serverless: serverless ? { min_acu, max_acu, pause_after_s } : undefined,
      allow: values.allow && splitList(values.allow),
      instances: Array.from({ length: values.readers + 1 }, (_, i) =>
        ({ id: `${id}-${i + 1}`, class: serverless ? "db.serverless" : values.class, endpoint: true })),
    },
  };
}

export async function createDatabase() {
  const isServerless = ({ capacity }) => capacity === "serverless";
  showDialog({
    title: "Create database", ok: "Create",
    text: "The new cluster has an empty volume, a writer endpoint and a reader endpoint.",
    fields: [
      { name: "id", label: "Cluster ID", required: true, placeholder: "shop", half: true },
      { name: "engine_version", label: "Engine version", choices: kEngineChoices, half: true },
      { name: "master_user", label: "Master user", value: "admin", required: true, half: true },
      { name: "database_name", label: "Initial database (optional)", half: true },
      ...passwordFields("Master password"),
      { name: "capacity", label: "Capacity type", choices: [["provisioned", "Provisioned"], ["serverless", "Serverless"]], half: true },
      { name: "readers", label: "Readers", type: "number", min: 0, max: 15, value: 0, required: true, half: true },
      { name: "class", label: "Instance class", choices: await classChoices(), value: kDefaultClass, when: (values) => !isServerless(values) },
      ...capacityFields({ min_acu: 0, max_acu: 8, pause_after_s: 300 }, isServerless),
      { name: "allow", label: "Allowed clients (optional)", placeholder: "10.0.0.0/8, 127.0.0.1/32", hint: "Without a list, any address may connect." },
      { name: "lower_case", label: "Ignore the letter case of table names", checkbox: true, when: (values) => values.engine_version !== kPostgresql,
        hint: "Sets lower_case_table_names to 1, as on Windows. It cannot be changed later." },
      { name: "protect", label: "Turn on deletion protection", checkbox: true },
    ],
    act: (values) => callOwner("POST", "/v1/clusters", creationRequest(values)),
    then: ({ operation }) => location.assign(url`/?cluster=${operation.cluster}`),
  });
}
