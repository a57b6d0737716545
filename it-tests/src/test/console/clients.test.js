// The page about clients, while the five clients of FloodingClients work.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { visitor } from "./visitor.js";

const browser = await launch();
const { page, mishaps, open, row, column, picture } = await visitor(browser);
after(() => browser.close());

test("clients of both protocols are listed with their software", async () => {
  await open("clients");
  for (const name of ["flooder", "shop", "invoicing"]) await row(new RegExp(`^${name} .* apache-kafka-java .* kafka `));
  await row(/^sensors ANONYMOUS .* lograft-java .*grpc /);
  await row(/^webhook .* grpc /);
});

test("the flooder comes first, and no other client is blamed", async () => {
  const blame = page.locator(".banner.warn");
  await blame.filter({ hasText: /^flooder of user ANONYMOUS at 127.0.0.1 causes \d+ % of all traffic/ }).waitFor();
  assert.equal(await blame.count(), 1);
  assert.equal((await column(1))[0].trim(), "flooder");
  await picture("clients");
});

test("no script failed, and nothing came from outside", () => {
  assert.deepEqual(mishaps, []);
});
