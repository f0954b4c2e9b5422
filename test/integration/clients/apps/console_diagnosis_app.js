// Tests the summary of the overview, the sessions and the query editor. Session HOLDER blocks FIRST, which blocks SECOND.
// Usage: node console_diagnosis_app.js ADMIN_LINK VIEWER_LINK CLUSTER_ID HOLDER FIRST SECOND SCREENSHOT_DIRECTORY
const assert = require("assert");
const ui = require("./console_driver.js");

const [, , adminLink, viewerLink, cluster, holder, first, second] = process.argv;

/** Reloads the page while `change` edits the responses for `path`, and waits for a text. */
async function showsWith(path, change, id, text) {
  await ui.page.route(`**${path}?*`, async (route) => {
    const json = await (await route.fetch()).json();
    change(json);
    await route.fulfill({ json });
  });
  await ui.page.reload();
  await ui.shows(id, text);
  await ui.page.unrouteAll({ behavior: "wait" });
}

async function testViewer() {
  await ui.open(viewerLink);
  await ui.visit(cluster);
  await ui.shows("lock-summary", "2 blocked sessions");
  await ui.shows("lock-summary", `Session ${holder} blocks session ${first} on db-1`);
  await ui.shows("backup-summary", "Current");
  await ui.shows("disk-summary", "No forecast yet");
  await ui.checkLayouts("summary");
  await ui.visit("Locks");
  await ui.shows("lock-waits", "requires the role operator");
  await ui.visit("Query editor");
  assert(await ui.button("Run").isDisabled());
}

async function testBackupAndForecast() {
  await ui.visit("Overview");
  await showsWith("/v1/status", ({ backup }) => (backup.state = "lagging"), "backup-summary", "Behind");
  await showsWith("/v1/status", ({ backup }) => (backup.damage = "an object is missing"), "backup-summary", "Damaged");
  const forecast = (gibHoursAgo, text, ageS = 0) => showsWith("/v1/history", (json) => {
    const times = Array.from({ length: 360 }, (_, i) => json.to - ageS - (359 - i) * 60);
    json.series = [{ times, average: times.map((time) => gibHoursAgo((json.to - time) / 3600) * 2 ** 30) }];
  }, "disk-summary", text);
  await forecast((hours) => 72 + hours, "Full in about 3 days");
  await forecast((hours) => (hours > 2 ? 1 : 50 + 10 * hours), "Full in about 5 hours"); // Space was freed two hours ago.
  await forecast(() => 50, "Not filling up");
  await forecast(() => 0, "Nearly full");
  await forecast(() => 50, "not been measured recently", 3600);
}

async function testLockWaits() {
  await ui.open(adminLink);
  await ui.visit(cluster);
  await ui.button("Sessions").nth(1).click();
  await ui.shows("lock-waits", "No session is waiting");
  await ui.page.locator("#session-instance").selectOption("db-1");
  await ui.shows("lock-waits", `Blocked by ${first} for`);
  assert.deepStrictEqual(await ui.page.locator("#lock-waits .tree").allTextContents(), [holder, `└${first}`, `    └${second}`]);
  await ui.checkLayouts("sessions");
  await ui.button("Kill…", ui.row("lock-waits", holder)).click();
  await ui.confirm("Kill");
  await ui.shows("lock-waits", "No session is waiting");
}

async function send(button, sql, status) {
  await ui.page.getByLabel("SQL statement").fill(sql);
  await ui.button(button).click();
  await ui.shows("query-status", status);
}

async function testQueries() {
  const { page } = ui;
  await ui.visit("Query editor");
  await send("Run", "SELECT 1", "Access denied");
  await page.locator("#query-password").fill("secret");
  await page.locator("#query-database").fill("shop");
  await send("Run", "SELECT * FROM stock ORDER BY id", "2 rows in");
  assert.deepStrictEqual(await page.locator("#query-result td").allTextContents(), ["1", "<img src=x>", "6", "2", "NULL", "8"]);
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage, location.href])), /secret/);
  await ui.checkLayouts("query");
  await send("Run", "SELECT REPEAT('x', 2000000)", "The result is too large");

  await page.getByLabel("SQL statement").fill("DELETE FROM stock;\nUPDATE stock SET count = 0 WHERE id = 2;");
  await page.keyboard.press("Shift+Home");
  await page.keyboard.press("Control+Enter");
  await ui.shows("query-status", "1 row matched");
}

async function testPlans() {
  const headers = () => ui.page.locator("#query-result th").allTextContents();
  await send("Explain", "DELETE FROM stock WHERE count > 1", "Explained");
  assert.deepStrictEqual(await headers(), ["Step", "Estimated rows", "Cost", "Share"]);
  await send("Analyze", "SELECT * FROM stock FOR UPDATE", "READ ONLY");
  await send("Analyze", "SELECT a.name, SUM(b.count)\nFROM stock a JOIN stock b USING (id)\nWHERE a.count < 100 GROUP BY a.name ORDER BY 2", "Explained");
  const top = await ui.page.locator("#query-result tbody tr").first().locator("td").allTextContents();
  assert.strictEqual(top[(await headers()).indexOf("Rows per loop")], "2");
  assert.doesNotMatch(await ui.page.locator("#query-result").innerText(), /cost=|NaN/);
  await ui.checkLayouts("plan");
}

async function testFailover() {
  await ui.button("Fail over…", ui.page.locator("#cluster-header")).click();
  await ui.confirm("Fail over", { "New writer": { choice: "db-2" } });
  await send("Run", "SELECT @@aurora_server_id", "1 row in");
  await ui.shows("query-result", "db-2");
}

ui.run([testViewer, testBackupAndForecast, testLockWaits, testQueries, testPlans, testFailover], [400]);
