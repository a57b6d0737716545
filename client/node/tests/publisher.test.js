const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const { test } = require("node:test");
const { status } = require("@grpc/grpc-js");
const { Retries } = require("../dist/connection");
const { Publisher } = require("../dist/publisher");
const { scriptedConnection } = require("./fakes");

const MESSAGE = { topic: "orders", value: "x" };
const refusal = (code, message = "", data = {}) => ({ failure: { code: `ERROR_CODE_${code}`, message, ...data } });
/** Writes each record at the offset of its sequence, unless that has a refusal. */
const answers =
  (refusals = {}) =>
  ({ correlationId, firstSequence, records }, broker) => {
    const results = records.map((_, i) => ({
      correlationId: i,
      partition: 0,
      offset: firstSequence + i,
      ...refusals[firstSequence + i],
    }));
    broker.answer({ correlationId, results, failedCount: results.filter(({ failure }) => failure).length });
  };
const sent = (link) => link.requests.map(({ firstSequence, records }) => [firstSequence, records.length]);

async function offsets(
  connection,
  count,
  { timeoutMs = 600_000, bufferBytes = 1 << 30, message = MESSAGE, retries = true } = {},
) {
  const publisher = new Publisher(connection, timeoutMs, bufferBytes);
  if (!retries) connection.avoid = () => publisher.close(0);
  const all = Promise.allSettled(Array.from({ length: count }, () => publisher.publish(message)));
  const [outcomes] = await Promise.all([all, publisher.close()]);
  return outcomes.map(({ value, reason }) => value?.offset ?? reason.message);
}

test("the records of one turn share batches, up to the limits", async () => {
  const [small, large] = [scriptedConnection(answers()), scriptedConnection(answers())];

  assert.deepEqual(
    await offsets(small, 2500),
    Array.from({ length: 2500 }, (_, i) => i + 1),
  );
  assert.deepEqual(sent(small.links[0]), [
    [1, 1000],
    [1001, 1000],
    [2001, 500],
  ]);
  await offsets(large, 3, { message: { topic: "orders", value: Buffer.alloc(200 << 10) } });
  assert.deepEqual(sent(large.links[0]), [
    [1, 2],
    [3, 1],
  ]);
});

test("unanswered batches are resent with their name and sequences", async () => {
  const diesAfterOne = (request, broker) => (request.firstSequence === 1 ? answers()(request, broker) : broker.die());
  const connection = scriptedConnection(diesAfterOne, answers());

  assert.equal((await offsets(connection, 2001)).at(-1), 2001);
  const [first, second] = connection.links;
  assert.ok(first.requests[0].producerName);
  assert.deepEqual(sent(second), [
    [1001, 1000],
    [2001, 1],
  ]);
  assert.deepEqual(
    second.requests.map(({ producerName }) => producerName),
    [first.requests[0].producerName, ""],
  );
  assert.deepEqual(connection.avoided, [first]);
});

test("a retriable failure resends from that record on", async () => {
  const connection = scriptedConnection(answers({ 2: refusal("NOT_ENOUGH_REPLICAS") }), answers());

  assert.deepEqual(await offsets(connection, 3), [1, 2, 3]);
  assert.deepEqual(sent(connection.links[1]), [[2, 2]]);
});

test("a refused record fails alone, without advice about streams", async () => {
  const advice =
    "no topic; all records of orders from sequence 2 on have failed: send them again with another producer or stream";
  const stop = refusal("UNKNOWN_TOPIC", advice, { reason: "no topic", remedy: "RESEND_RECORDS" });

  assert.deepEqual(await offsets(scriptedConnection(answers({ 2: stop })), 3), [1, "UNKNOWN_TOPIC: no topic", 3]);
});

test("records after a refusal take a new stream", async () => {
  const publisher = new Publisher(
    scriptedConnection(answers({ 1: refusal("UNKNOWN_TOPIC") }), answers()),
    600_000,
    1 << 20,
  );

  await assert.rejects(publisher.publish(MESSAGE), { code: "UNKNOWN_TOPIC" });
  assert.equal((await publisher.publish(MESSAGE)).offset, 2);
  await publisher.close();
});

test("a broker without batches fails the records", async () => {
  const connection = scriptedConnection((_, broker) => broker.die(status.UNIMPLEMENTED));

  for (const outcome of await offsets(connection, 2)) assert.match(outcome, /^UNSUPPORTED_VERSION/);
});

test("a full buffer refuses further records at once", async () => {
  const [first, second, third] = await offsets(scriptedConnection(answers()), 3, { bufferBytes: 1000 });

  assert.deepEqual([first, second], [1, 2]);
  assert.match(third, /^BUSY: the 2 queued records fill the buffer/);
});

test("a record that runs out of time may be written", async () => {
  const [outcome] = await offsets(
    scriptedConnection((_, broker) => broker.die()),
    1,
    { retries: false },
  );

  assert.match(outcome, /^OUTCOME_UNKNOWN/);
});

test("a record whose stream is refused is not written", async () => {
  const refused = (limit) =>
    offsets(
      scriptedConnection((_, broker) => broker.refuse("full", { limit })),
      1,
      { retries: false },
    );

  assert.match((await refused("publish-streams"))[0], /^BUSY/);
  assert.match((await refused("request-memory"))[0], /^OUTCOME_UNKNOWN/);
});

test("a refused sign-in fails a record, unless it was sent before", async (context) => {
  const refuses = (_, broker) => broker.die(status.UNAUTHENTICATED);
  const dies = (_, broker) => broker.die();
  const failureAfter = async (...scripts) => {
    const publisher = new Publisher(scriptedConnection(...scripts), 600_000, 1 << 30);
    context.mock.method(Retries.prototype, "pauseMs", (_, { code }) => {
      if (code !== "UNAUTHENTICATED") return 0;
      publisher.close(0).catch(() => {});
      return 600_000;
    });
    return publisher.publish(MESSAGE).catch(({ message }) => message);
  };

  assert.match(await failureAfter(refuses), /^UNAUTHENTICATED/);
  assert.match(await failureAfter(dies, refuses), /^OUTCOME_UNKNOWN.*UNAUTHENTICATED/);
});

test("process.exit() names the records that it may lose", () => {
  const program = `new (require("../dist/publisher").Publisher)({ warn: console.log }, 1000, 1000).publish(${JSON.stringify(MESSAGE)}); process.exit()`;

  assert.match(
    execFileSync(process.execPath, ["-e", program], { cwd: __dirname, encoding: "utf8" }),
    /1 unacknowledged records may be lost/,
  );
});

test("with the default timeout, sequences mark the name as temporary", async () => {
  assert.deepEqual(await offsets(scriptedConnection(answers()), 1, { timeoutMs: 120_000 }), [0x3a5c_8000_0001]);
});

test("a record of a refused producer is not written, unless it was sent before", async () => {
  const [first, options] = [0x3a5c_8000_0001, { timeoutMs: 120_000 }];
  const refuses = answers({ [first]: refusal("BUSY", "full", { limit: "max.producer.states" }) });

  const [refused, other] = await offsets(scriptedConnection(refuses, answers()), 2, options);
  assert.match(refused, /^BUSY/);
  assert.equal(other, first + 1);
  assert.deepEqual(
    await offsets(
      scriptedConnection((_, broker) => broker.die(), refuses, answers()),
      1,
      options,
    ),
    [first],
  );
});
