// Tests the web console in headless Chromium. Usage: node console_app.js LINK SCREENSHOT_DIRECTORY
const { chromium } = require("playwright-core");
const assert = require("assert");

(async () => {
  const [, , link, directory] = process.argv;
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--no-sandbox"] });
  const page = await browser.newPage({ viewport: { width: 1280, height: 1500 } });
  const browserErrors = [];
  page.on("pageerror", (error) => browserErrors.push(error.message));
  page.on("console", (line) => line.type() === "error" && browserErrors.push(line.text()));

  // Nothing is shown without a token, and an invalid token produces an error message.
  await page.goto(link.split("#")[0]);
  await page.getByLabel("Token").fill("sixfold-admin-1-nonsense");
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByText("expected a valid token").waitFor();
  assert(!(await page.getByRole("heading", { name: "Cluster" }).isVisible()));
  browserErrors.length = 0; // Discard the browser's own report of the 401 response.

  await page.goto("about:blank");
  await page.goto(link);
  await page.getByText("Healthy", { exact: true }).waitFor();
  assert.strictEqual(await page.evaluate(() => location.hash), "");
  await page.getByText("writer", { exact: true }).waitFor();
  assert.strictEqual(await page.locator(".copies .card").count(), 6);
  await page.getByRole("list", { name: "Disks of az-b" }).getByText("az-b/disk2").waitFor();

  await page.locator("#host-processes").getByText("storage-az-a").waitFor();

  // Add a reader using only the keyboard.
  await page.getByRole("button", { name: "Add a reader…" }).focus();
  await page.keyboard.press("Enter");
  await page.keyboard.type("db-4");
  await page.keyboard.press("Enter");
  await page.getByText("db-4", { exact: true }).first().waitFor();
  await page.getByText("instance db-4 added").first().waitFor();

  // A refused request shows its error in the dialog.
  await page.getByRole("button", { name: "Add an endpoint…" }).click();
  await page.getByLabel("Name").fill("main");
  await page.getByLabel("Address").fill("127.0.0.1:0");
  await page.getByRole("button", { name: "Add", exact: true }).click();
  await page.getByText("main already exists in endpoints").waitFor();
  await page.getByRole("button", { name: "Cancel" }).click();

  await page.getByRole("button", { name: "Add an endpoint…" }).click();
  await page.getByLabel("Name").fill("reports");
  await page.getByLabel("Type").selectOption("custom");
  await page.getByLabel("Address").fill("127.0.0.1:0");
  await page.getByLabel("Instances").fill("db-2, db-3");
  await page.getByLabel("Role").selectOption("reader");
  await page.getByRole("button", { name: "Add", exact: true }).click();
  await page.getByText("custom (readers)").waitFor();

  // The instances of an endpoint can be changed. The form starts with the current values.
  await page.getByRole("row", { name: "reports" }).getByRole("button", { name: "Change…" }).click();
  assert.strictEqual(await page.getByLabel("Instances").inputValue(), "db-2, db-3");
  await page.getByLabel("Instances").fill("db-1");
  await page.getByLabel("List mode").selectOption("exclude");
  await page.getByRole("button", { name: "Change", exact: true }).click();
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await page.getByRole("row", { name: "reports" }).getByText("db-2, db-3, db-4").waitFor();

  await page.getByRole("tab", { name: "Statements" }).focus();
  await page.keyboard.press("ArrowRight");
  await page.locator("#load-top").getByText("admin").waitFor();

  // Clicking a top contributor filters the database load by that contributor.
  await page.locator("#load-top").getByRole("button", { name: "admin" }).click();
  await page.getByText("Filtered by admin").waitFor();
  await page.getByRole("tab", { name: "Waits" }).click();
  await page.locator("#load-top").getByText("Item_func_sleep").waitFor();
  await page.getByRole("button", { name: "Show all" }).click();
  await page.getByText("Filtered by admin").waitFor({ state: "hidden" });
  await page.getByRole("tab", { name: "Statements" }).click();
  await page.getByRole("img", { name: "Statements per second, by instance" }).locator("canvas").waitFor();

  // Removing the last cluster endpoint requires the Force option and leaves the cluster degraded.
  const remove = (name) => page.getByRole("row", { name }).getByRole("button", { name: "Remove…" }).click();
  const confirm = () => page.getByRole("button", { name: "Remove", exact: true }).click();
  await remove(/^relay cluster/);
  await confirm();
  await page.getByRole("row", { name: /^relay cluster/ }).waitFor({ state: "hidden" });
  await remove(/^main cluster/);
  await confirm();
  await page.getByText("endpoint main is the last cluster endpoint").waitFor();
  await page.getByLabel("Force").check();
  await confirm();
  await page.getByText("Degraded", { exact: true }).waitFor();
  await page.locator("#health-reasons").getByText("there is no cluster endpoint").waitFor();

  // The page follows the system's color scheme and fits a phone screen.
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const light = await background();
  await page.screenshot({ path: `${directory}/console.png`, fullPage: true });
  await page.emulateMedia({ colorScheme: "dark" });
  assert.notStrictEqual(await background(), light);
  await page.setViewportSize({ width: 390, height: 800 });
  assert.strictEqual(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  await page.screenshot({ path: `${directory}/console-small.png`, fullPage: true });
  await browser.close();
  // The browser also logs refused requests (409), and failed health checks while the new reader starts (503).
  assert.deepStrictEqual(browserErrors.filter((text) => !/ (409|503) /.test(text)), []);
  console.log("ok");
})().catch((error) => {
  console.error(error);
  process.exit(1);
});
