const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Admin } = require("../dist/admin");
const { Retries } = require("../dist/connection");
const { findBroker } = require("../dist/discovery");
const { LograftError } = require("../dist/errors");
const { Transactions } = require("../dist/transactions");

const REFUSED = new LograftError("UNAUTHENTICATED", "sign-in as 'alice' failed");

/** A connection whose first links are refused. The later ones get this response. */
function refused(times, response) {
  let opened = 0;
  const open = () => {
    const call = opened++ < times ? () => Promise.reject(REFUSED) : async () => response;
    return { call, probe: call, close() {} };
  };
  return { listed: ["broker:7400"], open, avoid() {}, warn() {} };
}

test("a wrong password fails connect at once", async () => {
  await assert.rejects(findBroker(refused(1, {}), 600_000), REFUSED);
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
  const transactions = new Transactions(refused(1, { records: [{ partition: 1, offset: 5 }] }), 600_000);

  assert.equal((await transactions.write("id", [{ topic: "ledger", value: "x" }]))[0].offset, 5);
});

test("an administration call waits for a new password", async () => {
  assert.deepEqual(await new Admin(refused(1, { topics: [] })).listTopics(), []);
});

test("a password that stays wrong fails the call", async (context) => {
  context.mock.method(Retries.prototype, "pause", async function (what, error) {
    this.pauseMs(what, error);
  });

  await assert.rejects(new Admin(refused(100, { topics: [] })).listTopics(), REFUSED);
  await assert.rejects(new Transactions(refused(100, { records: [] }), 600_000).write("id", []), REFUSED);
});
