// The console of a secure cluster, for a user who may read the topic orders and see the topic hostile.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { CONSOLE, visitor } from "./visitor.js";

const browser = await launch();
const { page, sees, signIn } = await visitor(browser);
after(() => browser.close());

test("a user signs in, sees what they may, and signs out", async () => {
  await page.goto(`${CONSOLE}/#topics`);
  await signIn("alice", "wrong");
  await sees("the user's name or the password is wrong");
  await page.screenshot({ path: "../../../target/console/sign-in.png" });
  await signIn("alice", readFileSync(`${process.env.USERS}/alice/password`, "utf8").trim());
  await sees("orders");
  assert.deepEqual(await page.locator("tbody td:first-child").allTextContents(), ["hostile", "orders"]);
  await page.goto(`${CONSOLE}/#records?topic=orders`);
  await sees("Zürich");
  await page.screenshot({ path: "../../../target/console/signed-in.png" });
  await page.goto(`${CONSOLE}/#records?topic=hostile`);
  await sees("may not read topic:hostile");
  await page.goto(`${CONSOLE}/#transactions?show=all`);
  await sees("No transactional id matches.");
  // The group billing has lag in orders, but is not for alice to see; nor are the brokers' totals.
  const seen = (path) => page.evaluate(async (url) => (await fetch(url)).json(), `api/${path}`);
  assert.deepEqual((await seen("consumers?topic=orders")).rows, []);
  assert.deepEqual((await seen("history")).series, []);

  const [cookie] = await page.context().cookies();
  assert.deepEqual([cookie.httpOnly, cookie.secure, cookie.sameSite], [true, true, "Strict"]);
  await page.getByRole("button", { name: "Sign out alice" }).click();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
  await page.context().addCookies([cookie]);
  assert.equal((await page.goto(`${CONSOLE}/api/topics`)).status(), 401);
});

test("plaintext is told where to go", async () => {
  await page.goto(CONSOLE.replace("https", "http"));
  await sees(`the console needs TLS: ${CONSOLE}`);
});
