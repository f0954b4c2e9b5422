// Tests logging in, and the pages that show and change a running cluster.
// Usage: node console_app.js LINK CLUSTER_ID SCREENSHOT_DIRECTORY
const assert = require("assert");
const ui = require("./console_driver.js");

const [, , link, cluster] = process.argv;

async function testLogIn() {
  await ui.open(link.split("#")[0]);
  await ui.page.getByLabel("Token", { exact: true }).fill("sixfold-admin-1-nonsense");
  await ui.button("Log in").click();
  await ui.shows("log-in", "expected a valid token");
  assert(!(await ui.page.locator("main").isVisible()));

  await ui.open(link);
  await ui.row("clusters", cluster).getByText("available").waitFor();
  assert.strictEqual(await ui.page.evaluate(() => location.hash), "");
  await ui.visit(cluster);
  await ui.shows("health", "Healthy");
}

async function testConnectionDetails() {
  const address = await ui.row("endpoints", "main").locator("code").textContent();
  await ui.button("Copy the mysql command").click();
  await ui.shows("connection", "Copied");
  const [host, port] = address.split(":");
  assert.strictEqual(await ui.page.evaluate(() => navigator.clipboard.readText()), `mysql -h ${host} -P ${port} -u admin -p`);
  const [download] = await Promise.all([ui.page.waitForEvent("download"), ui.button("Download").click()]);
  assert.match(require("fs").readFileSync(await download.path(), "utf8"), /^-----BEGIN CERTIFICATE-----/);
  assert.match(await ui.page.locator("#certificates").innerText(), /server\s+valid[^]*client_ca\s+valid/);
}

async function testZones() {
  assert.strictEqual(await ui.page.locator(".copies .card").count(), 6);
  await ui.page.getByRole("list", { name: "Disks of az-b" }).getByText("az-b/disk2").waitFor();
  await ui.checkLayouts("overview");
  await ui.button("Detach…").first().click();
  await ui.confirm("Detach");
  await ui.shows("health", "Degraded");
  await ui.button("Attach…").click();
  await ui.confirm("Attach");
  await ui.shows("health", "Healthy");
}

async function testKeyboard() {
  await ui.button("Add a reader…").focus();
  await ui.page.keyboard.press("Enter");
  await ui.page.getByRole("dialog").waitFor();
  await ui.page.keyboard.type("db-4");
  await ui.page.keyboard.press("Enter");
  await ui.shows("notice", "instance db-4 added");
  await ui.shows("zones", "db-4");
  assert.strictEqual(await ui.page.evaluate(() => document.activeElement.textContent), "Add a reader…");
}

async function testEndpoints() {
  await ui.button("Add an endpoint…").click();
  await ui.refused("Add", { Name: "main", Address: "127.0.0.1:0" }, "main already exists in endpoints");
  await ui.confirm("Add", { Name: "reports", Type: { choice: "custom" }, Instances: "db-2, db-3", "Required role": { choice: "reader" } });
  const row = ui.row("endpoints", "reports");
  await row.getByText("custom (readers)").waitFor();

  await ui.button("Change…", row).click();
  assert.strictEqual(await ui.page.getByRole("dialog").getByLabel("Instances").inputValue(), "db-2, db-3");
  await ui.confirm("Change", { Instances: "db-1", "List mode": { choice: "exclude" } });
  await row.getByText("db-2, db-3, db-4").waitFor();

  await ui.button("Allow-list…", row).click();
  await ui.refused("Save", { "Accept connections from": { choice: "listed" }, "CIDR ranges": "10.0.0.0/99" }, "10.0.0.0/99");
  await ui.confirm("Save", { "CIDR ranges": "10.0.0.0/8, 127.0.0.1/32" });
  await row.getByText("10.0.0.0/8, 127.0.0.1/32").waitFor();
}

async function testMonitoring() {
  const { page } = ui;
  await ui.visit("Monitoring");
  await ui.shows("host-processes", "storage-az-a");
  await ui.shows("largest-tables", "orders");
  await page.getByRole("img", { name: "Statements per second" }).getByText("db-2").waitFor();
  await page.getByRole("tab", { name: "Statements" }).focus();
  await page.keyboard.press("ArrowRight");

  // Clicking a top contributor filters the database load by that contributor.
  await ui.button("admin", page.locator("#load-top")).click();
  await page.getByText("Filtered by admin").waitFor();
  await page.getByRole("tab", { name: "Waits" }).click();
  await ui.shows("load-top", "Item_func_sleep");
  await ui.button("Show all").click();
  await page.getByText("Filtered by admin").waitFor({ state: "hidden" });
  await ui.checkLayouts("monitoring");
}

async function testScaling() {
  await ui.visit("Scaling");
  await ui.button("Modify…", ui.row("instances", "db-4")).click();
  await ui.confirm("Modify", { Class: { choice: "db.t4g.medium" }, "Promotion tier": "7" });
  await ui.row("instances", "db.t4g.medium").getByRole("cell", { name: "7", exact: true }).waitFor();
  await ui.button("Set a policy…").click();
  await ui.confirm("Save", { "Maximum readers": "5", Metric: { choice: "connections" }, "Target per reader": "50" });
  await ui.shows("auto-scaling", "50 connections per reader");
  await ui.button("Turn off…").click();
  await ui.confirm("Turn off");
  await ui.shows("auto-scaling", "Auto scaling is off");
  await ui.button("Remove…", ui.row("instances", "db-4")).click();
  await ui.confirm("Remove");
  await ui.row("instances", "db-4").waitFor({ state: "hidden" });
}

async function testLogs() {
  await ui.visit("Logs and events");
  await ui.shows("events", "db-4");
  await ui.page.locator("#log-file").selectOption("markup.log");
  await ui.shows("log-text", "<img src=x onerror=alert(1)>");
  assert.strictEqual(await ui.page.locator("img").count(), 0);
  await ui.page.locator("#log-filter").fill("second");
  assert.strictEqual(await ui.page.locator("#log-text").textContent(), "the second line");
  await ui.page.locator("#log-filter").fill("");
  await ui.page.locator("#log-file").selectOption("admin-audit.log");
  await ui.shows("log-text", "/v1/auto_scaling"); // The changes above are in the audit log.
  await ui.checkLayouts("logs");
}

async function testSettings() {
  await ui.visit("Settings");
  await ui.shows("upgrade", "up to date");
  await ui.button("Change the policy…").click();
  await ui.confirm("Save", { Upgrade: { choice: "manual" } });
  await ui.shows("upgrade", "on request only");
  await ui.button("Change the window…").click();
  await ui.confirm("Save", { "Start and end": "sun:03:00-sun:04:00" });
  await ui.shows("maintenance", "sun:03:00-sun:04:00");
  await ui.button("Add a tag…").click();
  await ui.confirm("Save", { "Tag name": "team", Value: "<b>shop</b>" });
  await ui.row("tags", "<b>shop</b>").waitFor();
  await ui.checkLayouts("settings");
}

/** Removing the last cluster endpoint requires the Force option and leaves the cluster degraded. */
async function testLastEndpoint() {
  await ui.visit("Overview");
  await ui.button("Remove…", ui.row("endpoints", "relay")).click();
  await ui.confirm("Remove");
  await ui.row("endpoints", "relay").waitFor({ state: "hidden" });
  await ui.button("Remove…", ui.row("endpoints", "main")).click();
  await ui.refused("Remove", {}, "endpoint main is the last cluster endpoint");
  await ui.confirm("Remove", { Force: true });
  await ui.shows("health-reasons", "there is no cluster endpoint");
}

ui.run([testLogIn, testConnectionDetails, testZones, testKeyboard, testEndpoints, testMonitoring, testScaling, testLogs, testSettings, testLastEndpoint],
  [400, 401, 409]);
