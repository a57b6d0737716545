// A broker's page and its actions, on a secure cluster in which BrokerConsoleTest has killed broker 3.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { refusedToVera, signedIn } from "./rights.js";

const browser = await launch();
after(() => browser.close());

const vera = await signedIn(browser, "vera");
const boss = await signedIn(browser, "boss");
const { page, open, press, submit, sees, row } = boss;

test("a dead broker's page has the time, the reason and the next steps", async () => {
  await open("broker?id=3");
  await sees(/Broker 3 has been down for .*, since 20/);
  await sees(/Reason: \w+/);
  await sees("lograft broker replace 3 --with ID");
  await sees("lograft metadata remove-voter 3");
  await sees("lograft broker forget 3");
  await sees("There are no charts");
  assert.doesNotMatch(await page.locator("main").textContent(), /INVALID_REQUEST|No traffic/);
  await boss.picture("dead-broker");
  await page.emulateMedia({ colorScheme: "dark" });
  await boss.picture("dead-broker-dark");
});

test("its maintenance is announced and ended, and a voter is refused as its successor", async () => {
  await refusedToVera(vera, "broker?id=3", "Announce maintenance of broker 3", "begin-maintenance", {
    id: "3",
    hours: "4",
  });
  await press("Announce maintenance of broker 3");
  await submit();
  await sees(/Broker 3 has been down since .* and is in maintenance until 20/);
  await open("cluster");
  await sees(/broker 3 has been down since .* and is in maintenance until 20/);
  await open("broker?id=3");
  await press("End the maintenance of broker 3");
  await submit();
  await sees("Broker 3 is no longer in maintenance.");
  await press("Replace broker 3");
  await submit({ successor: "2", typed: "3" });
  await page.getByRole("dialog").getByText("votes already").waitFor();
  await page.keyboard.press("Escape");
});

test("it loses its vote, and is forgotten", async () => {
  await press("Remove the vote of broker 3");
  await submit();
  await sees("Broker 3 is no longer a voter.");
  await refusedToVera(vera, "broker?id=3", "Forget broker 3", "forget-broker", { id: "3" });
  await press("Forget broker 3");
  await submit({ typed: "3" });
  await sees("2 of 2");
});

test("a drain that would stop writes is refused with its cause", async () => {
  await refusedToVera(vera, "broker?id=2", "Drain broker 2", "drain-broker", { id: "2" });
  await open("broker?id=2");
  await press("Drain broker 2");
  await submit();
  await page.getByRole("dialog").getByText("UNSAFE_CHANGE").waitFor();
});

test("a broker loses its vote, gets it back, and becomes the controller", async () => {
  await open("cluster");
  await row(/live ok voter/);
  await page
    .getByRole("row", { name: /live ok voter/ })
    .getByRole("link")
    .click();
  const id = new URLSearchParams(page.url().split("?")[1]).get("id");
  await refusedToVera(vera, `broker?id=${id}`, `Remove the vote of broker ${id}`, "remove-voter", { id });
  for (const [title, outcome] of [
    [`Remove the vote of broker ${id}`, "is no longer a voter"],
    [`Make broker ${id} a voter`, "is a voter"],
    [`Make broker ${id} the controller`, "is the controller"],
  ]) {
    await press(title);
    await submit();
    await sees(`Broker ${id} ${outcome}.`);
  }
});

test("a broker that no partition needs is drained", async () => {
  await open("topic?topic=orders");
  await press("Delete topic orders");
  await submit({ typed: "orders" });
  await sees("Topic orders is deleted.");
  await open("broker?id=2");
  await press("Drain broker 2");
  await submit();
  await sees(/Broker 2 has been drained for/);
  await sees("lograft broker stop");
});

test("no script failed or was smuggled in, and nothing came from outside", () => {
  assert.deepEqual([...boss.mishaps, ...vera.mishaps], []);
});
