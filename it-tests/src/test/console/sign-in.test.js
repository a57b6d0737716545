// The console of a secure cluster, for a user who may read the topic orders and see the topic hostile.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { launch } from "./browser.js";

const CONSOLE = process.env.CONSOLE;
const browser = await launch();
const page = await browser.newPage({ ignoreHTTPSErrors: true });
page.setDefaultTimeout(60_000);
after(() => browser.close());

const sees = (text) => page.getByText(text).first().waitFor();

async function signIn(password) {
  await page.getByLabel("User").fill("alice");
  await page.getByLabel("Password").fill(password);
  await page.keyboard.press("Enter");
}

test("a user signs in, sees what they may, and signs out", async () => {
  await page.goto(`${CONSOLE}/#topics`);
  await signIn("wrong");
  await sees("the user's name or the password is wrong");
  await page.screenshot({ path: "../../../target/console/sign-in.png" });
  await signIn(readFileSync(process.env.PASSWORD_FILE, "utf8").trim());
  await sees("orders");
  assert.deepEqual(await page.locator("tbody td:first-child").allTextContents(), ["hostile", "orders"]);
  await page.goto(`${CONSOLE}/#records?topic=orders`);
  await sees("Zürich");
  await page.screenshot({ path: "../../../target/console/signed-in.png" });
  await page.goto(`${CONSOLE}/#records?topic=hostile`);
  await sees("may not read topic:hostile");
  await page.goto(`${CONSOLE}/#transactions?show=all`);
  await sees("No transactional id matches.");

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
