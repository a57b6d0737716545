const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Admin } = require("../dist/admin");
const { Retries } = require("../dist/connection");
const { findBroker } = require("../dist/discovery");
const { LograftError } = require("../dist/errors");
const { Transactions } = require("../dist/transactions");

const REFUSED = new LograftError("UNAUTHENTICATED", "sign-in as 'alice' failed");

/** A connection whose first link is refused. The later ones get this response. */
function refusedOnce(response) {
  let opened = 0;
  const open = () => {
    const call = opened++ === 0 ? () => Promise.reject(REFUSED) : async () => response;
    return { call, probe: call, close() {} };
  };
  return { listed: ["broker:7400"], open, avoid() {}, warn() {} };
}

test("a wrong password fails connect at once", async () => {
  await assert.rejects(findBroker(refusedOnce({}), 600_000), REFUSED);
});

test("a stream waits some seconds for each new password", () => {
  const retries = new Retries(() => {});
  for (let change = 0; change < 2; change++) {
    let waitedMs = 0;
    while (retries.allows(REFUSED) && waitedMs < 60_000) waitedMs += retries.pauseMs("reading", REFUSED);

    assert.ok(waitedMs > 2_000 && waitedMs < 5_000, `${waitedMs} ms`);
    retries.succeeded();
  }
});

test("a transaction waits for a new password", async () => {
  const transactions = new Transactions(refusedOnce({ records: [{ partition: 1, offset: 5 }] }), 600_000);

  assert.equal((await transactions.write("id", [{ topic: "ledger", value: "x" }]))[0].offset, 5);
});

test("an administration call waits for a new password", async () => {
  assert.deepEqual(await new Admin(refusedOnce({ topics: [] })).listTopics(), []);
});
