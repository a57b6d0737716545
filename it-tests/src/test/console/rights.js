// The users of a secure cluster: vera may only look, and boss is an admin.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { visitor } from "./visitor.js";

export async function signedIn(browser, user) {
  const who = await visitor(browser);
  await who.open("events");
  await who.signIn(user, readFileSync(`${process.env.USERS}/${user}/password`, "utf8").trim());
  await who.sees(`Sign out ${user}`);
  return who;
}

/** Vera's button says which right she lacks, and the brokers refuse her request if she sends it all the same. */
export async function refusedToVera(vera, address, title, path, form) {
  await vera.open(address);
  await vera.button(title).dispatchEvent("click");
  await vera.sees(`${title}: you need the right to`);
  const answer = await vera.page.evaluate(
    async ([url, fields]) => {
      const sent = await fetch(url, { method: "POST", body: new URLSearchParams(fields) });
      return `${sent.status} ${await sent.text()}`;
    },
    [`api/${path}`, form],
  );
  assert.match(answer, /^403 .*User:vera .*may not/, path);
  await vera.page.goto("about:blank");
}
