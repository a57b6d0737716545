// Providers that need settings of their own. CONSOLE signs in with ID tokens, and WITH_AUDIENCE names an audience.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { launch } from "./browser.js";
import { startIssuer } from "./issuer.js";
import { CONSOLE, visitor } from "./visitor.js";

const { WITH_AUDIENCE } = process.env;
const issuer = await startIssuer(process.env.ISSUER, JSON.parse(process.env.ISSUER_KEY));
const browser = await launch();
after(async () => {
  await browser.close();
  issuer.close();
});

async function signedOn(address) {
  const user = await visitor(browser);
  await user.page.goto(`${address}/#rights`);
  await user.press("Use single sign-on");
  await user.sees("Roles: billing (through Group:/billing)");
  return user;
}

test("Okta's standard server gives groups through its ID token, also after a renewal", async () => {
  Object.assign(issuer, { habits: "okta", groups: ["/billing"], toldSeconds: 1 });
  const { page, sees } = await signedOn(CONSOLE);
  issuer.groups = ["/other"];
  await sees("Groups: /other");
  await page.close();
});

test("an ID token is of no use to anybody else", async () => {
  Object.assign(issuer, { habits: "okta", groups: ["/billing"], toldSeconds: 600 });
  await (await signedOn(CONSOLE)).page.close();
  const { page, button } = await visitor(browser);
  for (const address of [CONSOLE, WITH_AUDIENCE]) {
    await page.goto(address);
    await button("Use single sign-on").waitFor();
    for (const path of ["sign-in-by-id-token", "sign-in"]) {
      const status = await page.evaluate(
        async ([url, token]) =>
          (await fetch(url, { method: "POST", headers: { authorization: `Bearer ${token}` } })).status,
        [`api/${path}`, issuer.lastIdToken],
      );
      assert.equal(status, 401, `${address} ${path}`);
    }
  }
  await page.close();
});

test("Auth0 gives a readable token if the authorization URL names the audience", async () => {
  Object.assign(issuer, { habits: "auth0", groups: ["/billing"] });
  await (await signedOn(WITH_AUDIENCE)).page.close();
});
