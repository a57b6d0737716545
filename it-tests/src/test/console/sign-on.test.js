// Single sign-on with a stand-in for the issuer. The group /orders may read the topic orders, and /hostile the topic hostile.
import assert from "node:assert/strict";
import { after, beforeEach, test } from "node:test";
import { launch } from "./browser.js";
import { startIssuer } from "./issuer.js";
import { CONSOLE, MARKUP, visitor } from "./visitor.js";

const issuer = await startIssuer(process.env.ISSUER, JSON.parse(process.env.ISSUER_KEY));
const usual = { ...issuer, groups: ["/orders"] };
const browser = await launch();
beforeEach(() => void Object.assign(issuer, usual));
after(async () => {
  await browser.close();
  issuer.close();
});

async function signedOn(address) {
  const user = await visitor(browser);
  await user.open(address);
  await user.press("Use single sign-on");
  return user;
}

test("a user returns to the page that they asked for, and their roles follow the renewed token", async () => {
  // The tokens last longer than the browser is told, so that none expires on a slow machine.
  Object.assign(issuer, { toldSeconds: 1, habits: "entra" });
  const { page, sees, open, row, column } = await signedOn("records?topic=orders");
  await sees("Zürich");
  assert.equal(page.url(), `${CONSOLE}/#records?topic=orders`);

  await open("topics");
  issuer.groups = ["/hostile", MARKUP];
  await row(/^hostile/);
  assert.deepEqual(await column(1), ["hostile"]);
  await page.getByRole("link", { name: "Your rights" }).click();
  await sees(`Groups: /hostile, ${MARKUP}`);

  issuer.refusal = "The account is disabled.";
  await page.context().clearCookies();
  await page.getByRole("heading", { name: "Sign in" }).waitFor();
  await page.close();
});

test("a session that the broker has lost is renewed, but not after a sign-out", async () => {
  const { page, row, press, button } = await signedOn("");
  await row(/^orders/);
  await page.context().clearCookies();
  await page.reload();
  await row(/^orders/);

  const renewal = await page.evaluate(() => sessionStorage.getItem("sign-on-renewal"));
  await press("Sign out sso-alice");
  await button("Use single sign-on").waitFor();
  // Another tab would still have its refresh token.
  await page.evaluate((kept) => sessionStorage.setItem("sign-on-renewal", kept), renewal);
  await page.reload();
  await button("Use single sign-on").waitFor();
  await page.close();
});

test("each failure names its cause", async () => {
  issuer.refusal = MARKUP;
  const { page, sees, press, markupCount, open, button } = await signedOn("topics");
  await sees(`The issuer has refused: ${MARKUP}`);
  assert.equal(await markupCount(), 0);

  Object.assign(issuer, { refusal: "", audience: "account" });
  await press("Use single sign-on");
  await sees(/the token is refused: .*aud/);

  issuer.habits = "auth0";
  await press("Use single sign-on");
  await sees("Name an audience in console.oidc.authorization.endpoint.url");

  issuer.habits = "google";
  await press("Use single sign-on");
  await sees("it needs a provider that allows public clients");

  issuer.tokenEndpoint = "http://127.0.0.1:1/token";
  await open("topics");
  await press("Use single sign-on");
  await sees("Set console.oidc.token.endpoint.url");

  // A code that this tab has not asked for is not used.
  await page.goto(`${CONSOLE}/?code=foreign&state=foreign`);
  await button("Use single sign-on").waitFor();
  assert.equal(await page.getByRole("alert").count(), 0);
  await page.close();
});
