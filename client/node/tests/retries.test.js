const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Retries } = require("../dist/connection");
const { LograftError } = require("../dist/errors");

const REFUSED = new LograftError("UNAUTHENTICATED", "sign-in as 'alice' failed");

test("a wrong password is not tried again", () => {
  assert.equal(new Retries(() => {}).allows(REFUSED), false);
});

test("a stream that has worked waits some seconds for a new password", () => {
  const retries = new Retries(() => {});
  retries.succeeded();
  let waitedMs = 0;

  while (retries.allows(REFUSED) && waitedMs < 60_000) waitedMs += retries.pauseMs("reading", REFUSED);

  assert.ok(waitedMs > 2_000 && waitedMs < 5_000, `${waitedMs} ms`);
});
