// The pages about schemas, with the subjects that SchemaConsoleTest has registered.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { MARKUP, visitor } from "./visitor.js";

const browser = await launch();
const { page, mishaps, open, row, picture } = await visitor(browser);
after(() => browser.close());

const changed = async (tag) =>
  (await page.locator(`.difference ${tag}`).allTextContents()).map((line) => line.slice(1).trim());

test("subjects are listed with their latest version", async () => {
  await open("subjects");
  await row(/^orders-value AVRO 3 3 live/);
  await page.getByRole("link", { name: MARKUP }).click();
  await page.getByRole("heading", { name: "Version 1" }).waitFor();
  assert.match(await page.locator(".difference").textContent(), /message A/);
});

test("a subject shows what its newest version has changed", async () => {
  await open("subject?subject=orders-value");
  await page.getByRole("heading", { name: "Version 3, with its changes from version 2" }).waitFor();
  assert.deepEqual(await changed("del"), ['"type": "int"', '"doc": "second",']);
  assert.deepEqual(await changed("ins"), ['"type": "long"', '"doc": "third",']);
  await picture("subject");
});

test("any two versions can be compared", async () => {
  await page.getByRole("link", { name: "Compare with version 3" }).last().click();
  await page.getByRole("heading", { name: "Version 3, with its changes from version 1" }).waitFor();
  assert.deepEqual(await changed("del"), ['"type": "int"', '"doc": "first",']);
});

test("records are decoded by the built-in registry", async () => {
  await open("records?topic=orders");
  await page.getByText("amount: 21").waitFor();
});

test("no script failed, and nothing came from outside", () => {
  assert.deepEqual(mishaps, []);
});
