// The console in headless Chromium, against the cluster that ConsoleTest has filled.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, test } from "node:test";
import { launch } from "./browser.js";

const CONSOLE = process.env.CONSOLE;
const MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>";
const browser = await launch();
const page = await browser.newPage();
page.setDefaultTimeout(60_000);
const mishaps = [];
page.on("pageerror", (error) => mishaps.push(error));
page.on("dialog", (dialog) => mishaps.push(dialog.message()));
page.on("console", (line) => /Content Security Policy/.test(line.text()) && mishaps.push(line.text()));
page.on(
  "request",
  (request) => request.url().startsWith(CONSOLE) || request.url().startsWith("data:") || mishaps.push(request.url()),
);
after(() => browser.close());

const open = (address) => page.goto(`${CONSOLE}/#${address}`);
const sees = (text) => page.getByText(text).first().waitFor();
const row = (name) => page.getByRole("row", { name }).first().waitFor();
const follow = (name) => page.getByRole("link", { name, exact: true }).first().click();
const press = (name) => page.getByRole("button", { name }).click();
const column = (number) => page.locator(`tbody td:nth-child(${number})`).allTextContents();
const picture = (name) => page.screenshot({ path: `../../../target/console/${name}.png` });

async function search(fields) {
  await open("records?topic=orders");
  await sees("100 read, 100 shown");
  for (const [label, value] of Object.entries(fields)) await page.getByLabel(label).fill(value);
  await press("Search");
  await sees("Searched");
  return (await column(4)).sort();
}

test("cluster, a broker's disks and settings", async () => {
  await open("");
  await sees("Healthy");
  await row(/Broker 1 .* live ok controller/);
  await picture("cluster");
  await follow("Broker 2");
  await row(/broker-2\/log online/);
  await row("console.enable false --set");
});

test("topics by page, size and name, and one topic", async () => {
  await follow("Topics");
  await sees("Page 1 of 2, 60 in all");
  await follow("Next");
  await sees("Page 2 of 2");
  assert.equal((await column(1)).length, 10);
  await page.getByLabel("Order").selectOption("size");
  await press("Search");
  await row(/big ok 1 2 6.0 MB \d+ [1-9]/);
  assert.deepEqual((await column(1)).slice(0, 3), ["big", "hostile", "orders"]);
  await follow("orders");
  await row(/^1 ok .* 0 150 /);
  await row("retention.ms -1 topic");
});

test("records by key, text, header and time", async () => {
  assert.deepEqual(await search({ "Whole key": "customer-2" }), ["customer-2"]);
  assert.deepEqual(await search({ Text: '"order":17,"city":"Zü' }), ["customer-17"]);
  assert.deepEqual(await search({ Header: "shop=s7" }), ["customer-107", "customer-207", "customer-7"]);
  assert.deepEqual(await search({ Since: "2020-01-01T13:00", Until: "2020-01-01T13:01" }), [
    "customer-60",
    "customer-61",
  ]);
});

test("a long search goes on in steps, and finds each record once", async () => {
  await search({ Text: "order" });
  do {
    const more = await page.getByRole("button", { name: "Load more" }).elementHandle();
    await more.click();
    await more.waitForElementState("hidden");
    await sees("Searched");
  } while (await page.getByRole("button", { name: "Load more" }).isVisible());
  await sees("300 read, 300 shown");
  assert.equal(new Set(await column(4)).size, 300);
});

test("the live tail shows what is written", async () => {
  await open("records?topic=spare-0");
  await sees("Records of spare-0");
  await press("Live tail");
  await sees("Following: 0 read");
  execFileSync("../../../../bin/lograft", ["produce", "spare-0"], { input: "just now\n" });
  await row("just now");
});

test("hostile records and names stay text", async () => {
  await open("records?topic=hostile");
  await row(`${MARKUP} ${MARKUP} ${MARKUP}=null`);
  await row("ff 00 fe binary");
  await row("turn\\u202earound\\u001b");
  await sees("→→… cut, 900.0 kB in all");
  await row("empty null");
  assert.equal(await page.locator("main img, main script").count(), 0);
  await page.emulateMedia({ colorScheme: "dark" });
  await picture("records");
  await follow("Groups");
  await follow(`${MARKUP} &?#%`);
  await row("hostile-0 0 5 5");
  await open(`topic?topic=${encodeURIComponent(MARKUP)}`);
  await sees("UNKNOWN_TOPIC");
  assert.equal(await page.locator("main img, main script").count(), 0);
});

test("open transactions, the oldest first, and at their partitions", async () => {
  await follow("Transactions");
  await row(/0-younger Ongoing .* spare-2-0/);
  assert.deepEqual(await column(1), [MARKUP, "0-younger"]);
  await follow("spare-1-0");
  await row(`${MARKUP} from offset 0, for`);
  assert.equal(await page.locator("main img, main script").count(), 0);
});

test("a group's lag, and its reset after a preview", async () => {
  await follow("Groups");
  await row(/billing Empty .* 50$/);
  await follow("billing");
  await page.getByLabel("Move to").selectOption("shift");
  await page.getByLabel("Offset or number").fill("40");
  await press("Preview");
  await row("orders-0 100 140");
  await press("Reset");
  await row("orders-0 140 150 10");
});

test("no change by a link, from another site, or through a proxy", async () => {
  const status = async (options) =>
    (await fetch(`${CONSOLE}/api/reset?group=billing&offsets=orders:0=0`, options)).status;
  assert.equal(await status({}), 405);
  assert.equal(await status({ method: "POST", headers: { Origin: "http://other.invalid" } }), 403);
  assert.equal(await status({ method: "POST", headers: { Origin: CONSOLE, Via: "1.1 proxy" } }), 403);
});

test("a wrong parameter is answered with its cause", async () => {
  const causes = {
    "broker?id=-5": /UNKNOWN_BROKER/,
    "broker?id=9": /UNKNOWN_BROKER/,
    "topics?page=x": /page is 'x'/,
    "records?topic=orders&partition=7": /no partition 7/,
    "records?topic=none": /UNKNOWN_TOPIC/,
    "group?group=none": /UNKNOWN_GROUP/,
    "reset-plan?group=billing&to=time": /time is ''/,
  };
  for (const [path, cause] of Object.entries(causes))
    assert.match(await (await fetch(`${CONSOLE}/api/${path}`)).text(), cause);
});

test("moves and events, by the keyboard alone", async () => {
  await page.keyboard.press("4");
  await row(/big-0 .* lacks .* 1.0 kB\/s/);
  await page.keyboard.press("5");
  await sees("big-0: moving to brokers [1, 2]");
  await page.keyboard.type("/topic orders\n");
  await sees("topic orders was created with 2 partitions of 2 replicas");
  assert.equal((await column(1)).length, 1);
});

test("colours follow the system until somebody chooses", async () => {
  const ground = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await page.emulateMedia({ colorScheme: "dark" });
  const dark = await ground();
  await page.emulateMedia({ colorScheme: "light" });
  assert.notEqual(await ground(), dark);
  await press("Light or dark");
  await page.reload();
  assert.equal(await ground(), dark);
});

test("no script failed or was smuggled in, and nothing came from outside", () => {
  assert.deepEqual(mishaps, []);
});
