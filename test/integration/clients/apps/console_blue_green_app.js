// Tests the page for blue/green deployments.
// Usage: node console_blue_green_app.js ADMIN_LINK CLUSTER_ID SCREENSHOT_DIRECTORY
// The cluster CLUSTER_ID-g is created as the green cluster, and ends with the addresses.
const ui = require("./console_driver.js");

const [, , adminLink, blue] = process.argv;

async function testCreation() {
  await ui.open(adminLink);
  await ui.visit("Blue/green");
  await ui.button("Create a blue/green deployment…").click();
  await ui.confirm("Create", { Name: "change", "ID of the green cluster": `${blue}-g` });
  await ui.row("blue-green-operations", "blue green create change").getByText("succeeded").waitFor();
}

async function testSwitchoverAndDeletion() {
  await ui.button("Switch over…").click();
  await ui.confirm("Switch over");
  await ui.row("blue-green-operations", "blue green switchover change").getByText("succeeded").waitFor();
  await ui.button("Switch back…").waitFor();
  await ui.checkLayouts("blue-green");
  await ui.button("Delete…").click();
  await ui.confirm("Delete");
  await ui.button("Switch back…").waitFor({ state: "hidden" });
}

ui.run([testCreation, testSwitchoverAndDeletion], []);
