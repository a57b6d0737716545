// The page about remote storage, and a topic's tiers. Both brokers share the directory BUCKET. The topic "events" has 60
// records, of which 50 are uploaded, and "former" is deleted.
import assert from "node:assert/strict";
import { renameSync } from "node:fs";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { visitor } from "./visitor.js";

const BUCKET = process.env.BUCKET;
const browser = await launch();
after(() => browser.close());

const { page, mishaps, open, follow, press, submit, sees, row, picture } = await visitor(browser);

async function check() {
  await press("Check remote storage");
  await submit();
}

test("the page shows the brokers, the topics and what can be restored", async () => {
  await open("cluster");
  await follow("Storage");
  await sees("Healthy");
  await row(`Broker 2 file://${BUCKET} ok`);
  await row(/^events tiered, paused 1 [\d.]+ kB [\d.]+ kB 10 0 s 20\d\d-/);
  await row(/^former 1 \d+ B 20\d\d-\S+ \S+ 20\d\d-/);
});

test("the check shows each broker's times", async () => {
  await check();
  await sees("The check passed at 2 brokers.");
  await row(/^Broker 2 passed( [\d.]+ m?s){4}$/);
  await picture("storage");
});

test("a topic's page shows where its records are", async () => {
  await follow("events");
  const name =
    /^\d+ records only in the store, \d+ records? in the store and on the brokers, 10 records not uploaded yet$/;
  await page.getByRole("img", { name }).scrollIntoViewIfNeeded();
  await row(/not uploaded yet 0 \d+ 50 60 /);
  await picture("tiers");
});

test("a store that is gone fails the check, and is named", async () => {
  renameSync(BUCKET, `${BUCKET}-unmounted`);
  await open("storage");
  for (let attempt = 0; attempt < 3; attempt++) {
    await check();
    await page.getByRole("dialog").getByText(`Broker 1: the directory ${BUCKET}`).waitFor();
    await press("Cancel");
  }
  await row("Broker 2 failed – – – –");
  await sees("remote storage has been failing at brokers 1 and 2");
  await row(`Broker 1 file://${BUCKET} failing`);
  await picture("storage-failing");
  assert.deepEqual(mishaps, []);
});
