// Tests the life of a run-time cluster, and the pages that cover all clusters.
// Usage: node console_databases_app.js ADMIN_LINK VIEWER_LINK CLUSTER_ID SCREENSHOT_DIRECTORY
// The clusters CLUSTER_ID-s and CLUSTER_ID-p are created. The caller checks the second, which remains.
const assert = require("assert");
const ui = require("./console_driver.js");

const [, , adminLink, viewerLink, owner] = process.argv;
const [serverless, provisioned] = [`${owner}-s`, `${owner}-p`];
const kPasswords = { "Master password": "console secret", "Repeat the password": "console secret" };
const kClusterPages = ["Query editor", "Sessions", "Monitoring", "Scaling", "Parameters", "Logs and events", "Backups", "Settings", "Overview"];

async function testCreation() {
  await ui.open(adminLink);
  await ui.button("Create database…").click();
  await ui.refused("Create", { "Cluster ID": provisioned, ...kPasswords, "Repeat the password": "another" }, "The two passwords differ.");
  await ui.refused("Create", { "Cluster ID": owner, ...kPasswords }, owner);
  await ui.confirm("Create", { "Cluster ID": provisioned, "Master user": "shopkeeper", "Initial database": "shop", "Instance class": { choice: "db.t4g.small" } });
  await ui.shows("health", "Healthy");
  await ui.shows("connection", "-u shopkeeper -p shop");
}

async function testParameters() {
  await ui.visit("Parameters");
  await ui.button("Set a parameter…").click();
  await ui.refused("Set", { "Parameter name": "no_such_variable", Value: "1" }, "no_such_variable");
  await ui.confirm("Set", { "Parameter name": "wait_timeout", Value: "600" });
  await ui.row("effective-parameters", "wait_timeout").getByText("600").waitFor();
  await ui.page.getByLabel("Search").fill("max_error");
  await ui.button("Set…", ui.row("effective-parameters", "max_error_count")).click();
  await ui.confirm("Set", { Value: "77", "Applies to": { choice: { label: `${provisioned}-1` } } });
  await ui.row("configured-parameters", "77").getByText(`${provisioned}-1`).waitFor();
  await ui.button("Reset…", ui.row("configured-parameters", "77")).click();
  await ui.confirm("Reset");
  await ui.row("effective-parameters", "max_error_count").getByText("default").waitFor();
}

async function testParameterGroups() {
  await ui.visit("Parameter groups");
  await ui.button("Create a group…").click();
  await ui.confirm("Create", { "Group name": "slow", Description: "Logs slow queries" });
  await ui.button("Set a parameter…", ui.page.getByRole("region", { name: "cluster group slow" })).click();
  await ui.confirm("Set", { "Parameter name": "long_query_time", Value: "3" });
  await ui.row("parameter-groups", "long_query_time").waitFor();
  await ui.checkLayouts("parameter-groups");
  await ui.visit("Databases", provisioned, "Parameters");
  await ui.button("Choose a parameter group…").click();
  await ui.confirm("Use the group", { "Parameter group": { choice: "slow" } });
  await ui.row("effective-parameters", "long_query_time").waitFor();
  await ui.checkLayouts("parameters");
}

async function testServerless() {
  await ui.visit("Databases");
  await ui.button("Create database…").click();
  await ui.page.getByLabel("Capacity type").selectOption("serverless");
  await ui.checkLayouts("create-database");
  await ui.confirm("Create", { "Cluster ID": serverless, ...kPasswords, "Minimum capacity": "0.5", "Maximum capacity": "2" });
  await ui.shows("health", "Healthy");
  await ui.visit("Scaling");
  await ui.shows("serverless", "0.5 to 2 ACU");
  await ui.checkLayouts("scaling");
  await ui.button("Change the range…").click();
  await ui.confirm("Save", { "Minimum capacity": "0", "Pause after": "1" });
  await ui.shows("health", "Paused");
}

async function testPagesDoNotResume() {
  const pause = () => ui.page.evaluate(async (id) => {
    const response = await fetch(`/v1/status?target_cluster=${id}`, { headers: { Authorization: `Bearer ${sessionStorage.token}` } });
    return (await response.json()).pause;
  }, serverless);
  const before = await pause();
  assert.strictEqual(before.state, "paused");
  for (const name of kClusterPages) {
    await ui.visit(name);
    await ui.page.waitForResponse(/\/v1\/status/); // The page has sent its own requests before the next poll.
  }
  await ui.checkLayouts("paused");
  await ui.visit("Databases");
  await ui.row("clusters", serverless).getByText("paused").waitFor();
  await ui.checkLayouts("databases");
  assert.deepStrictEqual(await pause(), before);
}

async function testAQueryResumes() {
  await ui.visit(serverless, "Query editor");
  await ui.page.locator("#query-password").fill(kPasswords["Master password"]);
  await ui.page.getByLabel("SQL statement").fill("SELECT @@aurora_server_id");
  await ui.button("Run").click();
  await ui.shows("query-result", `${serverless}-1`);
  await ui.shows("health", "Paused");
  await ui.visit("Databases");
}

async function testStopStartAndDelete() {
  await ui.visit(serverless);
  await ui.button("Stop…").click();
  await ui.confirm("Stop");
  await ui.shows("cluster-state", "The cluster is stopped.");
  await ui.button("Start…").click();
  await ui.confirm("Start");
  await ui.shows("connection", "Writer endpoint");
  await ui.button("Delete…").click();
  await ui.refused("Delete", { "Skip the final snapshot": true, "To confirm": provisioned }, "Nothing was changed");
  await ui.confirm("Delete", { "To confirm": serverless });
  await ui.row("cluster-operations", "delete cluster").getByText("succeeded").waitFor();
  await ui.row("clusters", serverless).waitFor({ state: "hidden" });
}

async function testUsage() {
  await ui.visit("Usage");
  await ui.row("usage", provisioned).getByText("db.t4g.small").waitFor();
  await ui.row("usage", serverless).getByText("deleted").waitFor();
  await ui.checkLayouts("usage");
}

async function testAccess() {
  await ui.visit("Access");
  await ui.button("Create an access key…").click();
  await ui.confirm("Create", { "Database users": "app, report" });
  await ui.shows("new-key", "Secret access key");
  const row = ui.row("keys", "app, report");
  await row.waitFor();
  await ui.checkLayouts("access");
  await ui.button("Revoke…", row).click();
  await ui.confirm("Revoke");
  await row.getByText("valid").waitFor({ state: "hidden" });
  await ui.visit("Usage", "Access");
  assert.strictEqual(await ui.page.locator("#new-key").textContent(), "");
}

async function testViewer() {
  await ui.open(viewerLink);
  assert(await ui.button("Create database…").isDisabled());
  await ui.visit(provisioned);
  for (const name of kClusterPages) {
    await ui.visit(name);
    await ui.page.waitForResponse(/\/v1\/status/);
    const enabled = await ui.page.locator("main button:enabled:visible").allTextContents();
    assert.deepStrictEqual(enabled.filter((label) => label.endsWith("…")), [], name);
  }
}

// A status request that crosses the stop of a cluster gets 404 or 503.
ui.run([testCreation, testParameters, testParameterGroups, testServerless, testPagesDoNotResume, testAQueryResumes, testStopStartAndDelete, testUsage, testAccess, testViewer],
  [400, 404, 409, 503]);
