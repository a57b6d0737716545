// The console in headless Chromium, against the cluster that ConsoleTest has filled.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { CONSOLE, MARKUP, visitor } from "./visitor.js";

const FIELDS = "Fields of JSON, Avro or Protobuf";
const REBOUND = "rebound.test";
const browser = await launch(`--host-resolver-rules=MAP ${REBOUND} ${new URL(CONSOLE).hostname}`);
const { page, mishaps, open, sees, row, follow, press, column, picture, submit, markupCount } = await visitor(browser);
const SCHEMA = { type: "record", name: "Shop", fields: [{ name: "town", type: "string" }] };
const registry = createServer((request, answer) => {
  const isKnown = request.url.startsWith("/schemas/ids/7");
  answer.writeHead(isKnown ? 200 : 404, { "Content-Type": "application/json" });
  answer.end(JSON.stringify(isKnown ? { schema: JSON.stringify(SCHEMA) } : { error_code: 40403, message: MARKUP }));
}).listen(process.env.REGISTRY_PORT, "127.0.0.1");
after(() => browser.close());
after(() => registry.close().closeAllConnections());

async function search(fields) {
  await open("records?topic=orders");
  await sees("100 read, 100 shown");
  for (const [label, value] of Object.entries(fields)) await page.getByLabel(label, { exact: true }).fill(value);
  await press("Search");
  await sees("Searched");
  return (await column(4)).sort();
}

test("cluster, a broker's disks and settings", async () => {
  await open("");
  await sees("Healthy");
  await row(/Broker 1 .* live ok controller/);
  await page.getByRole("img", { name: "Throughput, at most" }).waitFor();
  await sees("Brokers OK");
  assert.equal(await page.locator("aside nav kbd:visible").count(), 0, "a key beside a page reads as a count");
  await picture("cluster");
  await follow("Broker 2");
  await row(/broker-2\/log online/);
  await row("console.enable false --set");
  await sees(/Lograft \S+ on Java \d+/);
  await page.getByRole("img", { name: "Heap memory, at most" }).waitFor();
});

test("topics by page, size and name, and one topic", async () => {
  await follow("Topics");
  await sees("Page 1 of 2, 61 in all");
  await follow("Next");
  await sees("Page 2 of 2");
  assert.equal((await column(1)).length, 11);
  await page.getByLabel("Order").selectOption("size");
  await press("Search");
  await row(/big ok 1 2 6 MB 12 [\d.]+\/s [1-9]/);
  assert.deepEqual((await column(1)).slice(0, 3), ["big", "hostile", "orders"]);
  await follow("orders");
  await row(/^1 ok .* 0 150 /);
  await sees("Records 300");
  await sees("Retention no limit");
  await row(/^billing 0 50 /);
  await follow("Settings");
  await row("retention.ms no limit topic");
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

const orders = async () => (await column(4)).map((key) => Number(key.replace("customer-", "")));
const downFrom = (first) => Array.from({ length: 100 }, (_, index) => first - index);

test("older and newer pages have each record once", async () => {
  await search({ Text: "order" });
  assert.deepEqual(await orders(), downFrom(299));
  assert.equal(await page.getByRole("link", { name: "Newer" }).count(), 0);
  for (const [side, first] of [
    ["Older", 199],
    ["Older", 99],
    ["Newer", 199],
  ]) {
    await follow(side);
    await row(`customer-${first} `);
    await sees("Searched: 100 read, 100 shown");
    assert.deepEqual(await orders(), downFrom(first));
    assert.equal(await page.getByRole("link", { name: "Older" }).count(), first === 99 ? 0 : 2);
  }
});

test("records by the fields of JSON and of a schema", async () => {
  const found = await search({ [FIELDS]: "order >= 298 and city = Zürich or order = 3" });
  assert.deepEqual(found, ["customer-298", "customer-299", "customer-3"]);
  await open("records?topic=formats&where=town~Ber");
  await sees("3 read, 1 shown");
  await row('avro 7 {town: "Bern"}');
  await sees("The fields of 1 record could not be searched. In the last one, the value cannot be decoded");
  await open(`records?topic=formats&where=${encodeURIComponent(MARKUP)}`);
  await sees(`needs the name of a field at '${MARKUP}'`);
});

test("a search shows its progress, and can be stopped and continued", async () => {
  let release = () => {};
  const held = new Promise((resume) => {
    release = resume;
  });
  // The second step is held back, and both are made narrow, so that the search is still running.
  await page.route(/api\/records/, async (route) => {
    const url = new URL(route.request().url());
    if (url.searchParams.has("cursor")) await held;
    url.searchParams.set("span", "30");
    await route.continue({ url: url.href });
  });
  await open("records?topic=orders&where=order%3D0");
  await sees(/Searching: 60 read, 0 shown. That is .*B, and 240 records are left/);
  assert.equal(await page.getByRole("progressbar").evaluate((bar) => bar.position), 0.2);
  await press("Stop");
  release();
  await sees("Stopped: 120 read");
  await page.unrouteAll({ behavior: "wait" });
  await press("Continue");
  await sees("Searched: 300 read, 1 shown");
});

test("the live tail shows what is written", async () => {
  await open("records?topic=spare-0");
  await sees("Topic spare-0");
  await press("Live tail");
  await sees("Following: 0 read");
  execFileSync("../../../../bin/lograft", ["produce", "spare-0"], { input: "just now\n" });
  await row("just now");
});

test("hostile records and names stay text", async () => {
  await open("records?topic=hostile");
  await row(`${MARKUP} ${MARKUP} 1`);
  await page.getByRole("cell", { name: MARKUP }).first().click();
  await page.getByRole("term").filter({ hasText: MARKUP }).waitFor();
  await row("binary ff 00 fe ···");
  await row("turn\\u202earound\\u001b");
  await page.getByRole("cell", { name: "→→" }).click();
  await page.getByText("900 kB", { exact: true }).waitFor();
  await row("empty null");
  assert.equal(await markupCount(), 0);
  await page.emulateMedia({ colorScheme: "dark" });
  await picture("records");
  await follow("Groups");
  await follow(`${MARKUP} &?#%`);
  await row("hostile-0 0 5 5");
  await open(`topic?topic=${encodeURIComponent(MARKUP)}`);
  await sees("UNKNOWN_TOPIC");
  assert.equal(await markupCount(), 0);
});

test("a record is a line, and a tree after a click", async () => {
  await open("records?topic=formats");
  await row('{id: 9007199254740993, city: "Zürich"}');
  await row("int64 42");
  await page.getByRole("cell", { name: "9007199254740993" }).click();
  const value = page.getByRole("region", { name: "Value" });
  await value.getByText("id: 9007199254740993").waitFor();
  assert.equal(await value.getByText("struct").count(), 0);
  await value.getByText("schema:").click();
  await value.getByText('type: "struct"').waitFor();

  assert.equal(await page.getByText("attempt-3").isVisible(), false);
  await page.getByText("4 headers").click();
  await page.getByRole("definition").filter({ hasText: "3 int32" }).waitFor();

  await press("Copy value");
  await sees("Copied.");
  assert.match(await page.evaluate(() => navigator.clipboard.readText()), /^{"schema".*9007199254740993/);
  await value.getByLabel("Read as").selectOption("hex");
  await value.getByText(/00000 +7b 22 73 .* {"schema"/).waitFor();
  await page.getByLabel("Keys as").selectOption("hex");
  await row("00 00 00 00 00 00 00 2a");
});

test("the registry decodes a record, or the record says why not", async () => {
  await row('avro 7 {town: "Bern"}');
  await page.getByRole("cell", { name: /schema 8 00 00 .*Bern/ }).click();
  await page.getByRole("region", { name: "Value" }).locator(".banner").waitFor();
  assert.equal(await markupCount(), 0);
});

test("an export has whole records, which produce reads", async () => {
  await open("records?topic=hostile");
  await sees("5 read, 5 shown");
  const [download] = await Promise.all([page.waitForEvent("download"), press("Export")]);
  const input = readFileSync(await download.path(), "utf8");
  const values = input
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .map((one) => one.valueBase64 ?? one.value);
  assert.deepEqual(values, [MARKUP, "/wD+", "turn\u202earound\u001b", "→".repeat(300_000), null]);
  execFileSync("../../../../bin/lograft", ["produce", "spare-3", "--input", "json"], { input });
  await open("records?topic=spare-3");
  await row(`${MARKUP} ${MARKUP} 1`);
});

test("open transactions, the oldest first, and at their partitions", async () => {
  await follow("Transactions");
  await row(/0-younger Ongoing .* spare-2-0/);
  assert.deepEqual(await column(1), [MARKUP, "0-younger"]);
  await follow("spare-1-0");
  await row(`${MARKUP} from offset 0, for`);
  assert.equal(await markupCount(), 0);
});

test("a group's lag, and its reset after a preview", async () => {
  await follow("Groups");
  await row(/billing Empty Broker \d 0 50 /);
  await follow("billing");
  await sees("The group has no members, and records wait in orders-0");
  await page.getByRole("img", { name: "Lag in records, at most 50" }).waitFor();
  await press("Reset offsets of billing");
  await submit({ to: "shift", number: "40" });
  await row("orders-0 100 140");
  await submit();
  await row("orders-0 140 150 10");
});

test("no change by a link, from another site, or through a proxy", async () => {
  const status = async (options) =>
    (await fetch(`${CONSOLE}/api/reset?group=billing&offsets=orders:0=0`, options)).status;
  assert.equal(await status({}), 405);
  assert.equal(await status({ method: "POST", headers: { Origin: "http://other.invalid" } }), 403);
  assert.equal(await status({ method: "POST", headers: { Origin: CONSOLE, Via: "1.1 proxy" } }), 403);
});

test("another page, on another port, deletes nothing", async () => {
  const other = createServer((_, answer) => answer.end()).listen(0, "127.0.0.1");
  const tab = await browser.newPage();
  try {
    await tab.goto(`http://127.0.0.1:${other.address().port}/`);
    await tab.setContent(
      `<form method=post action="${CONSOLE}/api/delete-topic"><button name=topic value=orders>Win</button></form>`,
    );
    const [answer] = await Promise.all([tab.waitForResponse(/delete-topic/), tab.getByText("Win").click()]);
    assert.equal(answer.status(), 403);
  } finally {
    await tab.close();
    other.close();
  }
});

test("a stranger's name that points at the broker gets neither page nor records, but probes work", async () => {
  const tab = await browser.newPage();
  const rebound = `http://${REBOUND}:${new URL(CONSOLE).port}`;
  assert.match(await (await tab.goto(`${rebound}/api/records?topic=orders`)).text(), /console.allowed.hosts/);
  assert.equal((await tab.goto(`${rebound}/`)).status(), 403);
  assert.equal((await tab.goto(`${rebound}/healthz`)).status(), 200);
  await tab.close();
});

test("a local browser changes an open cluster", async () => {
  await open("topic?topic=spare-4");
  await press("Add partitions to spare-4");
  await submit({ partitions: "2" });
  await row(/^1 ok/);
});

test("a wrong parameter is answered with its cause", async () => {
  const causes = {
    "broker?id=-5": /UNKNOWN_BROKER/,
    "broker?id=9": /UNKNOWN_BROKER/,
    "topics?page=x": /page is 'x'/,
    "records?topic=orders&partition=7": /no partition 7/,
    "records?topic=orders&toward=up": /older or newer/,
    "records?topic=none": /UNKNOWN_TOPIC/,
    "group?group=none": /UNKNOWN_GROUP/,
    "reset-plan?group=billing&to=time": /time is ''/,
  };
  for (const [path, cause] of Object.entries(causes))
    assert.match(await (await fetch(`${CONSOLE}/api/${path}`)).text(), cause);
});

test("moves and events, by the keyboard alone", async () => {
  await page.keyboard.press("4");
  await row(/big-0 .* lacks .* 1 kB\/s/);
  await follow("big-0");
  await sees("big-0 is being reassigned to brokers");
  await page.keyboard.press("5");
  await sees("big-0: moving to brokers [1, 2]");
  await page.keyboard.type("/topic orders\n");
  await sees("topic orders was created with 2 partitions of 2 replicas");
  assert.equal((await column(1)).length, 1);
});

test("a move is cancelled", async () => {
  await open("moves");
  await press("Cancel the move of big-0");
  await picture("cancel-move");
  await submit();
  await sees("No partition is moving.");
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
