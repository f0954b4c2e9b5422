// Tests the backups page of the web console in headless Chromium.
// Usage: node console_backups_app.js ADMIN_LINK OPERATOR_LINK VIEWER_LINK CLUSTER_ID TIME SCREENSHOT_DIRECTORY
// The cluster is restored and backtracked to TIME, which has the form "2026-03-01 14:30:00.250001". The caller checks the data.
const { chromium } = require("playwright-core");
const assert = require("assert");

const [, , adminLink, operatorLink, viewerLink, cluster, time, directory] = process.argv;
const browserErrors = [];
let page;

const button = (name, within = page) => within.getByRole("button", { name, exact: true });
const row = (list, name) => page.locator(`#${list}`).getByRole("row").filter({ has: page.getByRole("cell", { name, exact: true }) });
const selected = () => page.getByLabel("Selected time (UTC)");

async function open(browser, link) {
  // The page must show UTC in any time zone.
  page = await browser.newPage({ viewport: { width: 1280, height: 900 }, timezoneId: "Asia/Kolkata" });
  page.setDefaultTimeout(90000);
  page.on("pageerror", (error) => browserErrors.push(error.message));
  page.on("console", (line) => line.type() === "error" && browserErrors.push(line.text()));
  await page.goto(link);
  await button("Backups").click();
  await row("clusters", cluster).waitFor();
}

/** Fills in the open dialog and confirms it. */
async function submit(ok, fields = {}) {
  for (const [label, value] of Object.entries(fields)) await page.getByRole("dialog").getByLabel(label).fill(value);
  await button(ok, page.getByRole("dialog")).click();
}

async function confirm(ok, fields) {
  await submit(ok, fields);
  await page.getByRole("dialog").waitFor({ state: "hidden" });
}

async function succeeded(operation, count = 1) {
  await row("operations", operation).getByText("succeeded").nth(count - 1).waitFor();
}

async function testRoles(browser) {
  await open(browser, viewerLink);
  await selected().fill(time);
  assert.strictEqual(await page.locator("#backups-page button:enabled").count(), 0);
  await page.close();
  await open(browser, operatorLink);
  await selected().fill(time);
  assert.deepStrictEqual(await page.locator("#backups-page button:enabled").allTextContents(), ["Take a snapshot…", "Verify the backup…"]);
  await page.close();
}

async function testSnapshots() {
  await page.getByText("The backup shares a disk with the data and").waitFor();
  await button("Take a snapshot…").click();
  await confirm("Take the snapshot", { "Snapshot name": "first" });
  await button("Copy…", row("snapshots", "first")).click();
  await confirm("Copy", { "Name of the copy": "second" });
  await row("snapshots", "second").waitFor();
  await button("Delete…", row("snapshots", "first")).click();
  await confirm("Delete");
  await row("snapshots", "first").waitFor({ state: "hidden" });
  await button("Verify the backup…").click();
  await confirm("Verify");
  await page.getByText("passed at").waitFor();
}

async function testSelection() {
  const selection = page.locator("#selection");
  await selected().fill("2026-02-30 00:00:00");
  await selection.getByText("Type a time such as").waitFor();
  await selected().fill("2020-01-01T02:00:00.5+02:00");
  await selection.getByText("2020-01-01 00:00:00.500000 UTC: This time is before the earliest restorable time.").waitFor();
  assert.strictEqual(await page.locator("#selection-actions button:enabled").count(), 0);

  const selectedMs = async () => Date.parse(`${(await selected().inputValue()).replace(" ", "T")}Z`);
  const slider = page.getByRole("slider");
  await slider.press("Home");
  const startMs = await selectedMs();
  await slider.press("ArrowRight");
  assert.strictEqual(await selectedMs(), startMs + 1000);
  await slider.click();
  assert(startMs + 1000 < (await selectedMs()) && (await selectedMs()) < Date.now());
  await selected().fill(time);
  await selection.getByText(`${time} UTC: This time can be restored. The cluster can be backtracked to it.`).waitFor();
}

async function testRestoreAndClone() {
  const [restored, clone] = [`${cluster}-r`, `${cluster}-c`];
  await button("Restore this time…").click();
  await submit("Restore", { "ID of the new cluster": cluster });
  await page.getByRole("dialog").getByRole("alert").getByText(cluster).waitFor(); // The ID is in use.
  await page.getByLabel("Turn on deletion protection").check();
  await confirm("Restore", { "ID of the new cluster": restored });
  await succeeded("restore");
  await row("clusters", restored).getByText("available").waitFor();
  assert(await button("Delete…", row("clusters", restored)).isDisabled());

  await button("Clone…", row("clusters", restored)).click();
  await confirm("Clone", { "ID of the new cluster": clone });
  await succeeded("clone");
  await button("Stop…", row("clusters", clone)).click();
  await confirm("Stop");
  await succeeded("stop cluster");
  await button("Start…", row("clusters", clone)).click();
  await confirm("Start");
  await succeeded("start cluster");

  await button("Unprotect…", row("clusters", restored)).click();
  await confirm("Turn off");
  await button("Delete…", row("clusters", restored)).click();
  await confirm("Delete", { "To confirm": restored, "Name of the final snapshot": "final" });
  await row("snapshots", "final").waitFor();
  await row("clusters", restored).waitFor({ state: "hidden" });
}

async function testBacktrack() {
  await button("Backtrack to this time…").click();
  await submit("Backtrack", { "To confirm": "another" });
  await page.getByText("Nothing was changed").waitFor();
  await confirm("Backtrack", { "To confirm": cluster });
  await succeeded("backtrack");
  await button("Undo…", row("backtracks", time)).click();
  await confirm("Backtrack", { "To confirm": cluster });
  await succeeded("backtrack", 2);
  await page.locator("#timeline .backtrack").nth(1).waitFor();
}

/** The caller makes the restore of a cluster whose ID ends in "-x" hang. */
async function testCancellation() {
  await button("Restore…", row("snapshots", "second")).click();
  await confirm("Restore", { "ID of the new cluster": `${cluster}-x` });
  const operation = row("operations", `${cluster}-x`);
  await operation.getByRole("progressbar").waitFor();
  await page.screenshot({ path: `${directory}/console-backups.png`, fullPage: true });
  await button("Cancel…", operation).click();
  await confirm("Cancel the operation");
  await operation.getByRole("cell", { name: "cancelled", exact: true }).waitFor();
}

/** Changes the status on its way to the page, to give the backup a gap and an error that contains markup. */
async function testGapAndMarkup() {
  const markup = "<img src=x onerror=alert(1)>";
  await page.route("**/v1/status", async (route) => {
    const json = await (await route.fetch()).json();
    const startUs = json.backup.intervals[0].from_us;
    json.backup.intervals.unshift({ from_us: startUs - 120e6, to_us: startUs - 60e6 });
    json.backup.error = markup;
    await route.fulfill({ json });
  });
  await page.locator("#backup-warnings").getByText(markup).waitFor();
  assert.strictEqual(await page.locator("img").count(), 0);
  await page.locator("#timeline .gap").waitFor();
  await page.getByRole("slider").press("Home");
  await page.getByRole("slider").press("Shift+ArrowRight");
  await page.getByRole("slider").press("ArrowRight");
  await page.getByText("This time is in a gap of the backup.").waitFor();
  assert(await button("Restore this time…").isDisabled());
}

async function testSmallScreen() {
  await page.emulateMedia({ colorScheme: "dark" });
  await page.setViewportSize({ width: 390, height: 800 });
  await page.waitForFunction(() => document.documentElement.scrollWidth === 390);
  await page.screenshot({ path: `${directory}/console-backups-small.png`, fullPage: true });
}

(async () => {
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--no-sandbox"] });
  await testRoles(browser);
  await open(browser, adminLink);
  for (const test of [testSnapshots, testSelection, testRestoreAndClone, testBacktrack, testCancellation, testGapAndMarkup, testSmallScreen])
    await test();
  await page.unrouteAll({ behavior: "wait" });
  await browser.close();
  // The browser also logs refused requests (409), and failed health checks during a backtrack (503).
  assert.deepStrictEqual(browserErrors.filter((text) => !/ (409|503) /.test(text)), []);
  console.log("ok");
})().catch(async (error) => {
  console.error(error, browserErrors, await page?.locator("body").innerText());
  process.exit(1);
});
