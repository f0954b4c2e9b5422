// Tests the backups page of the web console in headless Chromium.
// Usage: node console_backups_app.js ADMIN_LINK OPERATOR_LINK VIEWER_LINK CLUSTER_ID TIME SCREENSHOT_DIRECTORY
// The cluster is restored and backtracked to TIME, which has the form "2026-03-01 14:30:00.250001". The caller checks the data.
const assert = require("assert");
const ui = require("./console_driver.js");

const [, , adminLink, operatorLink, viewerLink, cluster, time] = process.argv;
const selected = () => ui.page.getByLabel("Selected time (UTC)");

async function open(link) {
  await ui.open(link);
  await ui.visit(cluster, "Backups");
  await ui.shows("backup-facts", "Latest restorable time");
}

async function succeeded(operation, count = 1, list = "operations") {
  await ui.row(list, operation).getByText("succeeded").nth(count - 1).waitFor();
}

async function testRoles() {
  await open(viewerLink);
  await selected().fill(time);
  assert.strictEqual(await ui.page.locator("#backups-page button:enabled").count(), 0);
  await open(operatorLink);
  await selected().fill(time);
  assert.deepStrictEqual(await ui.page.locator("#backups-page button:enabled").allTextContents(), ["Take a snapshot…", "Verify the backup…"]);
  await open(adminLink);
}

async function testSnapshots() {
  await ui.page.getByText("The backup shares a disk with the data and").waitFor();
  await ui.button("Take a snapshot…").click();
  await ui.confirm("Take the snapshot", { "Snapshot name": "first" });
  await ui.button("Copy…", ui.row("snapshots", "first")).click();
  await ui.confirm("Copy", { "Name of the copy": "second" });
  await ui.row("snapshots", "second").waitFor();
  await ui.button("Export…", ui.row("snapshots", "first")).click();
  await ui.refused("Export", { Destination: "/tmp/x", "Databases and tables": "a, b.c", Compression: { choice: "gzip" } }, "must be s3://bucket/prefix");
  await ui.button("Cancel", ui.page.getByRole("dialog")).click();
  await ui.button("Delete…", ui.row("snapshots", "first")).click();
  await ui.confirm("Delete");
  await ui.row("snapshots", "first").waitFor({ state: "hidden" });
  await ui.button("Verify the backup…").click();
  await ui.confirm("Verify");
  await ui.page.getByText("passed at").waitFor();
}

async function testSelection() {
  const selection = ui.page.locator("#selection");
  await selected().fill("2026-02-30 00:00:00");
  await selection.getByText("Type a time such as").waitFor();
  await selected().fill("2020-01-01T02:00:00.5+02:00");
  await selection.getByText("2020-01-01 00:00:00.500000 UTC: This time is before the earliest restorable time.").waitFor();
  assert.strictEqual(await ui.page.locator("#selection-actions button:enabled").count(), 0);

  const selectedMs = async () => Date.parse(`${(await selected().inputValue()).replace(" ", "T")}Z`);
  const slider = ui.page.getByRole("slider");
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
  await ui.button("Restore this time…").click();
  await ui.submit("Restore", { "ID of the new cluster": cluster });
  await ui.page.getByRole("dialog").getByRole("alert").getByText(cluster).waitFor(); // The ID is in use.
  await ui.page.getByLabel("Turn on deletion protection").check();
  await ui.confirm("Restore", { "ID of the new cluster": restored });
  await succeeded("restore");
  await ui.visit("Databases");
  await ui.row("clusters", restored).getByText("available").waitFor();
  assert(await ui.button("Delete…", ui.row("clusters", restored)).isDisabled());
  const resume = ui.button("Resume side effects…", ui.row("clusters", restored));
  await resume.click();
  await ui.confirm("Resume");
  await resume.waitFor({ state: "hidden" });

  await ui.button("Clone…", ui.row("clusters", restored)).click();
  await ui.confirm("Clone", { "ID of the new cluster": clone });
  await succeeded("clone", 1, "cluster-operations");
  await ui.button("Stop…", ui.row("clusters", clone)).click();
  await ui.confirm("Stop");
  await succeeded("stop cluster", 1, "cluster-operations");
  await ui.button("Start…", ui.row("clusters", clone)).click();
  await ui.confirm("Start");
  await succeeded("start cluster", 1, "cluster-operations");
  await ui.button("Rename…", ui.row("clusters", clone)).click();
  await ui.confirm("Rename", { "New ID": `${clone}2` });
  await succeeded("start cluster", 2, "cluster-operations");

  await ui.button("Unprotect…", ui.row("clusters", restored)).click();
  await ui.confirm("Turn off");
  await ui.button("Delete…", ui.row("clusters", restored)).click();
  await ui.confirm("Delete", { "To confirm": restored, "Name of the final snapshot": "final" });
  await ui.row("clusters", restored).waitFor({ state: "hidden" });
  await ui.visit(cluster, "Backups");
  await ui.row("snapshots", "final").waitFor();
  await selected().fill(time);
}

async function testBacktrack() {
  await ui.button("Backtrack to this time…").click();
  await ui.submit("Backtrack", { "To confirm": "another" });
  await ui.page.getByText("Nothing was changed").waitFor();
  await ui.confirm("Backtrack", { "To confirm": cluster });
  await succeeded("backtrack");
  await ui.button("Undo…", ui.row("backtracks", time)).click();
  await ui.confirm("Backtrack", { "To confirm": cluster });
  await succeeded("backtrack", 2);
  await ui.page.locator("#timeline .backtrack").nth(1).waitFor();
}

async function testTableRestore() {
  await ui.button("Restore a table…", ui.page.locator("#selection-actions")).click();
  await ui.refused("Restore the table", { "Table or database": "d.t" }, "nothing is ever replaced");
  await ui.confirm("Restore the table", { "New name": "d.earlier" });
  await ui.row("operations", "restore table d.t").getByText("Restored 1 rows into d.earlier.").waitFor();
}

/** The caller makes the restore of a cluster whose ID ends in "-x" hang. */
async function testCancellation() {
  await ui.button("Restore…", ui.row("snapshots", "second")).click();
  await ui.confirm("Restore", { "ID of the new cluster": `${cluster}-x` });
  const operation = ui.row("operations", `${cluster}-x`);
  await operation.getByRole("progressbar").waitFor();
  await ui.checkLayouts("backups");
  await ui.button("Cancel…", operation).click();
  await ui.confirm("Cancel the operation");
  await operation.getByRole("cell", { name: "cancelled", exact: true }).waitFor();
}

/** Changes the status on its way to the page, to give the backup a gap and an error that contains markup. */
async function testGapAndMarkup() {
  const markup = "<img src=x onerror=alert(1)>";
  await ui.page.route(/\/v1\/status/, async (route) => {
    const json = await (await route.fetch()).json();
    const startUs = json.backup.intervals[0].from_us;
    json.backup.intervals.unshift({ from_us: startUs - 120e6, to_us: startUs - 60e6 });
    json.backup.error = markup;
    await route.fulfill({ json });
  });
  await ui.page.locator("#backup-warnings").getByText(markup).waitFor();
  assert.strictEqual(await ui.page.locator("img").count(), 0);
  await ui.page.locator("#timeline .gap").first().waitFor(); // The backtracks may have left further gaps.
  await ui.page.getByRole("slider").press("Home");
  await ui.page.getByRole("slider").press("Shift+ArrowRight");
  await ui.page.getByRole("slider").press("ArrowRight");
  await ui.page.getByText("This time is in a gap of the backup.").waitFor();
  assert(await ui.button("Restore this time…").isDisabled());
}

ui.run([testRoles, testSnapshots, testSelection, testRestoreAndClone, testBacktrack, testTableRestore, testCancellation, testGapAndMarkup], [400, 409, 503]);
