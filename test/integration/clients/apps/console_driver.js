// Drives the web console in headless Chromium, for the tests in console_*app.js.
const { chromium } = require("playwright-core");
const assert = require("assert");

class Console {
  page;
  #browser;
  #errors = [];

  /** Opens `link` in a new page with a session of its own. */
  async open(link) {
    await this.page?.close();
    // The time zone differs from UTC, so that a time in the wrong zone is noticed.
    this.page = await this.#browser.newPage({ viewport: { width: 1280, height: 900 }, timezoneId: "Asia/Kolkata", permissions: ["clipboard-read", "clipboard-write"] });
    this.page.setDefaultTimeout(90000);
    this.page.on("pageerror", (error) => this.#errors.push(error.message));
    this.page.on("console", (line) => line.type() === "error" && this.#errors.push(line.text()));
    await this.page.goto(link);
  }

  /** Follows the links with these names, one after the other. */
  async visit(...names) {
    for (const name of names) await this.page.getByRole("link", { name, exact: true }).click();
  }

  button(name, within = this.page) {
    return within.getByRole("button", { name, exact: true });
  }

  /** Returns the rows that have a cell with this text, in the table inside the element with the ID `list`. */
  row(list, name) {
    return this.page.locator(`#${list}`).getByRole("row").filter({ has: this.page.getByRole("cell", { name, exact: true }) });
  }

  /** Waits until the element with this ID shows the text. */
  shows(id, text) {
    return this.page.locator(`#${id}`).getByText(text).first().waitFor();
  }

  /** Fills in the open dialog by label and confirms it. True checks a box, and {choice} selects a value. */
  async submit(ok, fields = {}) {
    const dialog = this.page.getByRole("dialog");
    for (const [label, value] of Object.entries(fields)) {
      const control = dialog.getByLabel(label).and(dialog.locator(":enabled"));
      await (value === true ? control.check() : value.choice === undefined ? control.fill(value) : control.selectOption(value.choice));
    }
    await this.button(ok, dialog).click();
  }

  /** Submits the dialog, and waits until the request has succeeded. */
  async confirm(ok, fields) {
    await this.submit(ok, fields);
    await this.page.getByRole("dialog").waitFor({ state: "hidden" });
  }

  /** Submits the dialog, and waits until it shows the error. */
  async refused(ok, fields, error) {
    await this.submit(ok, fields);
    await this.page.getByRole("dialog").getByRole("alert").getByText(error).waitFor();
  }

  /** Checks that the page follows the color scheme and fits a phone screen, and saves a screenshot of each form. */
  async checkLayouts(name) {
    const { page } = this;
    const save = (suffix) => page.screenshot({ path: `${process.argv.at(-1)}/${name}${suffix}.png`, fullPage: true });
    const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    const light = await background();
    await save("");
    await page.emulateMedia({ colorScheme: "dark" });
    assert.notStrictEqual(await background(), light);
    await save("-dark");
    await page.setViewportSize({ width: 390, height: 800 });
    await page.waitForFunction(() => document.documentElement.scrollWidth === 390);
    await save("-small");
    await page.emulateMedia({ colorScheme: "light" });
    await page.setViewportSize({ width: 1280, height: 900 });
  }

  /** Runs the tests in order and prints "ok". The browser logs every failed request, so `statuses` lists the expected ones. */
  async run(tests, statuses) {
    try {
      this.#browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--no-sandbox"] });
      for (const test of tests) await test();
      await this.page.unrouteAll({ behavior: "wait" });
      assert.deepStrictEqual(this.#errors.filter((text) => !statuses.some((status) => text.includes(`status of ${status} `))), []);
      await this.#browser.close();
      console.log("ok");
    } catch (error) {
      console.error(error, this.#errors, await this.page?.locator("body").innerText());
      process.exit(1);
    }
  }
}

module.exports = new Console();
