// A secure cluster of two brokers behind one address. The user boss is an admin, mia has the role billing, and nora has none.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startBalancer } from "./balancer.js";
import { launch } from "./browser.js";
import { signedIn } from "./rights.js";
import { CONSOLE } from "./visitor.js";

const { hostname, port } = new URL(CONSOLE);
const balancer = await startBalancer(port, process.env.BROKERS.split(","));
const browser = await launch(`--host-resolver-rules=MAP ${hostname} 127.0.0.1`);
after(async () => {
  await browser.close();
  balancer.close();
});

const ASK = "ask the platform team";
const record = (fields) => JSON.stringify({ type: "record", name: "Invoice", fields });

/** Opens each entry of the menu, and returns their names. None may show a failure. */
async function visitAll({ page, picture }, user) {
  const entries = page.getByRole("navigation", { name: "Pages" }).getByRole("link");
  const names = [];
  for (const entry of await entries.all()) {
    await entry.click();
    await page.locator("main table, main .none, main .banner").first().waitFor();
    const name = await entry.evaluate((link) => link.firstChild.textContent);
    assert.deepEqual(await page.getByRole("alert").allTextContents(), [], name);
    await picture(`${user}-${name.toLowerCase().replace(" ", "-")}`);
    names.push(name);
  }
  return names;
}

test("one sign-in and one sign-out count at both brokers", async () => {
  const mia = await signedIn(browser, "mia");
  const statusAt = async (broker) => {
    await mia.page.goto("about:blank");
    balancer.use(broker);
    return (await mia.page.goto(`${CONSOLE}/api/topics`)).status();
  };
  assert.deepEqual([await statusAt(0), await statusAt(1)], [200, 200]);

  const cookies = await mia.page.context().cookies();
  await mia.open("topics");
  await mia.press("Sign out mia");
  await mia.page.getByRole("heading", { name: "Sign in" }).waitFor();
  await mia.page.context().addCookies(cookies);
  assert.deepEqual([await statusAt(1), await statusAt(0)], [401, 401]);
  await mia.page.close();
});

test("a member sees only the pages that they may use, and whom to ask for the rest", async () => {
  const mia = await signedIn(browser, "mia");
  await mia.sees(`This page needs the right to describe the cluster. To get this right, ${ASK}.`);
  const names = await visitAll(mia, "member");
  assert.deepEqual(names, ["Topics", "Groups", "Transactions", "Queues", "Schemas", "Your rights"]);
  await mia.row("topic:billing-* allow read, write any the role billing");

  await mia.open("records?topic=shipping");
  await mia.sees(new RegExp(`^You may not \\w+ topic:shipping. To get this right, ${ASK}.$`));
  for (const address of ["topic", "topic-settings", "records"]) {
    await mia.open(`${address}?topic=billing-invoices`);
    await mia.page.locator("main table, main .none").first().waitFor();
    await mia.picture(`member-${address}`);
    assert.deepEqual(await mia.page.getByRole("alert").allTextContents(), [], address);
  }
  assert.deepEqual(mia.mishaps, []);
  await mia.page.close();
});

test("a member registers and checks the schemas of their topics", async () => {
  const mia = await signedIn(browser, "mia");
  await mia.open("subjects");
  await mia.press("Register a schema");
  await mia.submit({ subject: "shipping-value", schema: record([]) });
  await mia.sees("You may not write subject:shipping-value");
  await mia.submit({ subject: "billing-invoices-value" });
  await mia.sees("The schema is version 1 of billing-invoices-value");

  await mia.follow("billing-invoices-value");
  await mia.press("Check a schema");
  await mia.submit({ schema: record([{ name: "total", type: "int" }]) });
  await mia.sees(/The schema is not compatible: .*total/);
  await mia.picture("member-check-schema");
  await mia.submit({ schema: record([{ name: "total", type: "int", default: 0 }]) });
  await mia.sees("The schema is compatible. It is not registered yet.");
  await mia.page.close();
});

test("a user without a role is not told that the cluster is empty", async () => {
  const nora = await signedIn(browser, "nora");
  await visitAll(nora, "nobody");
  await nora.sees(`No ACL gives you a right yet. To get this right, ${ASK}.`);
  await nora.open("topics");
  await nora.sees(`There are no topics that you may see. If you miss one, ${ASK}.`);
  await nora.page.close();
});

test("an admin sees what a role may do, and is warned of a misspelled one", async () => {
  const boss = await signedIn(browser, "boss");
  assert.equal((await visitAll(boss, "admin")).length, 13);
  await boss.open("users");
  await boss.row("Group:/billing none billing 3 –");
  await boss.picture("admin-users");
  await boss.follow("billing");
  await boss.row("group:billing-* allow read any");
  await boss.row("mia");
  await boss.picture("admin-role");
  await boss.open("roles");
  await boss.follow("viewer");
  await boss.row("topic:* allow describe, describe-configs");

  await boss.open("acls");
  await boss.press("Create ACL");
  await boss.submit({ principal: "Role:biling", permission: "deny", resource: "topic:shipping" });
  await boss.sees("But role biling has no members yet");
  await boss.page.close();
});
