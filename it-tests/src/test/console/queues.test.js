// The pages about queues, on a secure cluster. In the queue "billing" one key is stuck, and three records are dead.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { refusedToVera, signedIn } from "./rights.js";
import { MARKUP } from "./visitor.js";

const browser = await launch();
after(() => browser.close());

const vera = await signedIn(browser, "vera");
const boss = await signedIn(browser, "boss");
const { page, open, follow, press, submit, sees, row } = boss;
const BILLING = "queue?queue=billing";

async function begin(title, path, form = {}) {
  await refusedToVera(vera, BILLING, title, path, { queue: "billing", ...form });
  await press(title);
}

test("the page names the stuck key and its failure, as text", async () => {
  await open("groups");
  await sees("No groups yet.");
  await follow("Queues");
  await row("billing orders 0 3 3 0");
  await follow("billing");
  await sees(`The queue has 2 records behind key "${MARKUP}" (offset 0 of orders-0). 1 attempt failed (${MARKUP})`);
  await row(`orders-0@0 ${MARKUP} 1 2 next attempt in`);
  await row("orders-0 0 0 1 0 2 0 3 0");
  await row(`orders-0@5 bad-3 1 no such customer ${MARKUP}`);
  await row("share.retry.backoff.ms 1 h");
  await page.getByRole("img", { name: "Dead records in all, at most 3" }).waitFor();
  assert.equal(await boss.markupCount(), 0);
  await boss.picture("queue");
});

test("a user who may not read the topic gets the counts without the keys", async () => {
  await vera.open(BILLING);
  await vera.row("orders-0 0 0 1 0 2 0 3 0");
  assert.doesNotMatch(await vera.page.locator("main").textContent(), /onerror/);
});

test("a topic's page lists its queues", async () => {
  await open("topic?topic=orders");
  await row("billing 0 3 3");
});

test("chosen dead letters are redriven once", async () => {
  const post = (who, form) =>
    who.page.evaluate(async (fields) => {
      const body = new URLSearchParams({ queue: "billing", topic: "dlq.billing", ...fields });
      return (await fetch("api/redrive-letters", { method: "POST", body })).text();
    }, form);
  assert.match(await post(vera, { letters: "0@0" }), /User:vera .*may not/);
  assert.match(await post(boss, { letters: "0@0", topic: "orders" }), /not the dead-letter topic/);
  assert.match(await post(boss, { letters: "0@0,0@9" }), /no dead letter at offset 9/);
  assert.match(await post(boss, { letters: "5@0" }), /no offset 0 in partition 5/);

  await open(BILLING);
  await press("Redrive dead letter 0@1");
  await submit();
  await sees("billing: 1 record was offered again.");
  await follow("Search and choose among all dead letters");
  await sees("orders-0@3 died in billing after 1 attempt");
  await page.getByLabel("Choose dead letter 0@1").check();
  await page.getByLabel("Choose dead letter 0@2").check();
  assert.equal(await boss.markupCount(), 0);
  await press("Redrive 2 dead letters");
  await submit();
  await sees("billing: 1 record was offered again. 1 dead letter was redriven before.");
});

test("a pause is ended, and the last dead letter is redriven", async () => {
  await open(BILLING);
  await press(`End the pause of key ${MARKUP}`);
  await submit();
  await sees("1 pause ended.");
  await begin("End all pauses of billing", "retry-queue");
  await submit();
  await sees("0 pauses ended.");
  await begin("Redrive the dead letters of billing", "redrive-queue");
  await submit();
  await sees("Done: 1 record was offered again.");
  await row("orders-0 4 0 0 0 2");
});

test("a setting is changed", async () => {
  const setting = "share.delivery.count.limit";
  await begin(`Change ${setting}`, "configure-queue", { setting, to: "1" });
  await submit({ to: MARKUP });
  await page.getByRole("dialog").getByText("INVALID_CONFIG").waitFor();
  await submit({ to: "3" });
  await sees("ordered by key. Each gets 3 attempts");
});

test("the queue is reset after a preview, and deleted", async () => {
  await begin("Reset queue billing", "reset-queue", { offsets: "orders:0=1" });
  await submit({ to: "latest" });
  await page.getByRole("dialog").getByRole("row", { name: "orders-0 6" }).waitFor();
  await submit();
  await row("orders-0 0 0 0 0 0 0 0 0");
  await begin("Delete queue billing", "delete-queue");
  await submit();
  await sees("No queues yet.");
});

test("a queue is created, but not without the right or without its topic", async () => {
  await refusedToVera(vera, "queues", "Create queue", "create-queue", { queue: "mail", topics: "orders" });

  await press("Create queue");
  await submit({ queue: "mail", topics: "none" });
  await page.getByRole("dialog").getByText("UNKNOWN_TOPIC").waitFor();
  await submit({ topics: "orders", order: "key", attempts: "4", settings: "share.retry.backoff.max.ms=1h" });
  await sees("ordered by key. Each gets 4 attempts, with pauses from 1 s to 1 h. Dead letters go to dlq.mail.");
  await sees("has no worker for orders");
});

test("no script failed or was smuggled in, and nothing came from outside", () => {
  assert.deepEqual([...boss.mishaps, ...vera.mishaps], []);
});
