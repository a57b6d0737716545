const assert = require("node:assert/strict");
const { test } = require("node:test");
const { LograftError } = require("../dist/errors");
const { Transactions } = require("../dist/transactions");

const MESSAGES = [{ topic: "ledger", value: "x" }];
const WRITTEN = { records: [{ partition: 1, offset: 5 }] };
const topicId = Buffer.from("id");
const LOOKUPS = {
  DescribeTopics: { topics: [{ topicId }] },
  FindCoordinator: { coordinator: { brokerId: 1 } },
  FetchOffsets: { offsets: [{ topicId, partition: 0, offset: 41 }] },
};

/** Answers each Transact with the next outcome, which is a response or an error code. The group has committed 41. */
function scripted(...outcomes) {
  const numbers = [];
  const call = async ({ path }, request) => {
    const lookup = LOOKUPS[path.split("/").at(-1)];
    if (lookup) return lookup;
    numbers.push(request.commits?.[0].offset);
    const outcome = outcomes.shift();
    if (typeof outcome === "string") throw new LograftError(outcome, "scripted");
    return outcome;
  };
  const connection = { open: () => ({ call, async probe() {}, close() {} }), avoid() {}, warn() {} };
  return { numbers, transactions: new Transactions(connection, 600_000) };
}

test("a transaction that wrote nothing is repeated", async () => {
  const { transactions } = scripted("NOT_ENOUGH_REPLICAS", WRITTEN);

  assert.deepEqual(await transactions.write("id", MESSAGES), [{ topic: "ledger", partition: 1, offset: 5 }]);
});

test("without a group, an unknown outcome is not repeated", async () => {
  await assert.rejects(scripted("UNAVAILABLE", WRITTEN).transactions.write("id", MESSAGES), {
    code: "OUTCOME_UNKNOWN",
  });
});

test("with a group, an unknown outcome is repeated under its number", async () => {
  const { numbers, transactions } = scripted("UNAVAILABLE", { duplicate: true }, WRITTEN);

  assert.deepEqual(await transactions.write("id", MESSAGES, "calls"), [
    { topic: "ledger", partition: -1, offset: null },
  ]);
  await transactions.write("id", MESSAGES, "calls");
  assert.deepEqual(numbers, [42, 42, 43]);
});

test("a first attempt is never taken for written because its number is used", async () => {
  const { numbers, transactions } = scripted({ duplicate: true }, WRITTEN);

  assert.equal((await transactions.write("id", MESSAGES, "calls"))[0].offset, 5);
  assert.deepEqual(numbers, [42, 43]);
});

test("a refusal after an unknown outcome leaves it unknown", async () => {
  await assert.rejects(scripted("UNAVAILABLE", "UNKNOWN_TOPIC").transactions.write("id", MESSAGES, "calls"), {
    code: "OUTCOME_UNKNOWN",
  });
});

/** Transactions over links that note what they are used for. */
function counted() {
  const links = [];
  const open = () => {
    const uses = [];
    const call = async () => (uses.push("transact"), WRITTEN);
    links.push({ uses, call, isReady: true, probe: async () => uses.push("probe"), close: () => uses.push("close") });
    return links.at(-1);
  };
  const transactions = new Transactions({ open, avoid() {}, warn() {} }, 600_000);
  return { links, transactions, uses: () => links.map(({ uses }) => uses.join(" ")) };
}

test("transactions share a connection, which is probed again after a pause", async (context) => {
  const { transactions, uses } = counted();
  let now = 0;
  context.mock.method(performance, "now", () => now);

  for (now of [0, 5, 100]) await transactions.write("id", MESSAGES);
  transactions.close();

  assert.deepEqual(uses(), ["probe transact transact probe transact close"]);
});

test("a connection that has broken while it was idle costs no transaction", async () => {
  const { links, transactions, uses } = counted();
  await transactions.write("id", MESSAGES);

  links[0].isReady = false;
  await transactions.write("id", MESSAGES);

  assert.deepEqual(uses(), ["probe transact close", "probe transact"]);
});
