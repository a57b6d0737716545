// The teams of examples/keycloak sign in through a real Keycloak, whose tokens last a few seconds here.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { CONSOLE, visitor } from "./visitor.js";

const { KEYCLOAK, KEYCLOAK_PASSWORD } = process.env;
const browser = await launch();
after(() => browser.close());

async function signOn({ page, press }, name) {
  await press("Use single sign-on");
  await page.locator("#username").fill(name);
  await page.locator("#password").fill("only-an-example");
  await page.keyboard.press("Enter");
}

async function administer(method, path) {
  const grant = { grant_type: "password", client_id: "admin-cli", username: "admin", password: KEYCLOAK_PASSWORD };
  const signedIn = await fetch(`${KEYCLOAK}/realms/master/protocol/openid-connect/token`, {
    method: "POST",
    body: new URLSearchParams(grant),
  });
  const headers = { authorization: `Bearer ${(await signedIn.json()).access_token}` };
  const answer = await fetch(`${KEYCLOAK}/admin/realms/shop/${path}`, { method, headers });
  assert.ok(answer.ok, `${method} ${path}: ${answer.status}`);
  return method === "GET" ? answer.json() : undefined;
}

test("each team sees its own topics, and a sign-out ends the session at Keycloak too", async () => {
  const user = await visitor(browser);
  await user.page.goto(CONSOLE);
  await user.button("Use single sign-on").waitFor();
  await user.picture("sign-on");
  await signOn(user, "alice");
  await user.row(/^billing-invoices/);
  assert.deepEqual(await user.column(1), ["billing-invoices"]);
  await user.picture("signed-on");
  await user.open("rights");
  await user.sees("Roles: billing (through Group:/billing)");
  await user.open("records?topic=shipping-parcels");
  await user.sees("You may not");

  await user.press("Sign out alice");
  await signOn(user, "bob");
  await user.row(/^shipping-parcels/);
  assert.deepEqual(await user.column(1), ["shipping-parcels"]);
  await user.page.close();
});

test("an open page follows a change of team, and the end of the session", async () => {
  const user = await visitor(browser);
  await user.open("topics");
  await signOn(user, "alice");
  await user.row(/^billing-invoices/);
  let loadCount = 0;
  user.page.on("load", () => loadCount++);

  const [alice] = await administer("GET", "users?username=alice");
  const groups = Object.fromEntries((await administer("GET", "groups")).map(({ name, id }) => [name, id]));
  await administer("DELETE", `users/${alice.id}/groups/${groups.billing}`);
  await administer("PUT", `users/${alice.id}/groups/${groups.shipping}`);
  await user.row(/^shipping-parcels/);
  assert.deepEqual(await user.column(1), ["shipping-parcels"]);
  assert.equal(loadCount, 0);

  await administer("POST", `users/${alice.id}/logout`);
  await user.page.getByRole("heading", { name: "Sign in" }).first().waitFor();
});
