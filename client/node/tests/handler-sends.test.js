const assert = require("node:assert/strict");
const { spawnSync } = require("node:child_process");
const { test } = require("node:test");
const { setImmediate: nextTurn } = require("node:timers/promises");
const { Reject } = require("../dist/worker");
const { FakeCluster } = require("./fake-cluster");
const { until } = require("./fakes");

const result = (offset) => ({ topic: "results", value: `${offset}` });
const REFUSED = { code: "RECORD_TOO_LARGE" };
const LIMIT = { timeout: 30_000 };

/** The ways to run a handler for each record of a group. */
const READERS = {
  async loop(orders, handle) {
    for await (const record of orders) await handle(record);
  },
  async batches(orders, handle) {
    for await (const [record] of orders.batches(1)) await handle(record);
  },
  async poll(orders, handle) {
    while (!orders.hasEnded) for (const record of await orders.poll(1_000, 1)) await handle(record);
  },
  process: (orders, handle) => orders.process(handle),
  processBatches: (orders, handle) => orders.processBatches(([record]) => handle(record), { maxRecords: 1 }),
  transform: (orders, handle) => orders.transform(async (record) => (await handle(record), []), 1),
};

/** The ways to send the result of a record. */
const SENDERS = {
  publish: (cluster) => (offset) => cluster.publish(result(offset)),
  publishAll: (cluster) => (offset) => cluster.publishAll([result(offset)]),
  "a named producer": (cluster) => {
    const producer = cluster.namedProducer("relay");
    return (offset) => producer.publish({ ...result(offset), sequence: offset + 1 });
  },
  "publish with then and finally": (cluster) => (offset) =>
    cluster
      .publish(result(offset))
      .then(() => {})
      .finally(() => {}),
};

function refusing(offset, recordCount = 5) {
  const fake = new FakeCluster(recordCount);
  fake.accepts = (value) => value !== `${offset}`;
  return fake;
}

/** Holds all sends until the returned function is called. */
function hold(fake) {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  fake.accepts = () => released;
  return () => release(true);
}

async function work(fake, count, handler) {
  const working = fake.cluster.queue("billing").process(handler, { concurrency: 3 });
  await until(() => fake.settled.size === count);
  await fake.cluster.close();
  await working;
  return [...fake.settled].sort().map(([, action]) => action);
}

for (const [sender, senderOf] of Object.entries(SENDERS)) {
  for (const [reader, read] of Object.entries(READERS)) {
    test(`${reader} ends with the failure of an unawaited send by ${sender}, and commits only earlier records`, async () => {
      const fake = refusing(2);
      const send = senderOf(fake.cluster);

      await assert.rejects(
        read(fake.subscribe(), ({ offset }) => void send(offset)),
        REFUSED,
      );

      await fake.cluster.close();
      assert.equal(fake.committed, 2);
    });
  }

  test(`a queue retries only the record whose unawaited send by ${sender} has failed`, async () => {
    const fake = refusing(1, 3);
    const send = senderOf(fake.cluster);

    assert.deepEqual(await work(fake, 3, ({ record }) => void send(record.offset)), ["ACK", "RETRY", "ACK"]);
  });
}

for (const [reader, read] of Object.entries(READERS)) {
  test(`${reader} commits a record whose failed send the handler has looked at`, async () => {
    for (const looks of [(sent) => void sent.catch(() => {}), (sent) => assert.rejects(sent, REFUSED)]) {
      const fake = refusing(0, 1);

      await read(fake.subscribe(), () => looks(fake.cluster.publish(result(0))));

      await fake.cluster.close();
      assert.deepEqual([fake.committed, fake.warnings], [1, []]);
    }
  });

  if (reader === "transform") continue;
  test(`${reader} takes the next records while sends are open, and commits after them`, async () => {
    const fake = new FakeCluster(5);
    const release = hold(fake);
    let count = 0;
    const reading = read(fake.subscribe(), ({ offset }) => void (count++, fake.cluster.publish(result(offset))));
    await until(() => count === 5);
    for (let turn = 0; turn < 20; turn++) await nextTurn();
    assert.equal(fake.committed, 0);

    release();
    await reading;

    await fake.cluster.close();
    assert.deepEqual([fake.committed, fake.written.length], [5, 5]);
  });
}

test("an unawaited transaction that fails also fails its record", async () => {
  const fake = new FakeCluster(1);

  assert.deepEqual(await work(fake, 1, () => void fake.cluster.transact("id", [{ topic: "results" }])), ["RETRY"]);
});

/** The ways in which a source of publishAll makes messages from a subscription. */
const GENERATORS = {
  async *"a loop"(orders) {
    for await (const { offset } of orders) yield result(offset);
  },
  async *"a loop that waits before and after each message"(orders) {
    await Promise.resolve();
    for await (const { offset } of orders) {
      yield result(offset);
      await Promise.resolve();
    }
  },
  async *"a loop around another subscription's loop"(orders) {
    for await (const { offset } of orders) for await (const _ of new FakeCluster(1).subscribe()) yield result(offset);
  },
  async *polls(orders) {
    while (!orders.hasEnded) for (const { offset } of await orders.poll(1_000, 1)) yield result(offset);
  },
};

for (const [name, results] of Object.entries(GENERATORS)) {
  test(`publishAll from ${name} commits only the records whose results are written`, LIMIT, async () => {
    for (const [refused, outcome, committed] of [
      [2, REFUSED.code, 2],
      [-1, undefined, 5],
    ]) {
      const fake = refusing(refused);
      const orders = fake.subscribe();

      const code = await fake.cluster.publishAll(results(orders)).catch(({ code }) => code);

      await orders.close();
      await fake.cluster.close();
      assert.deepEqual([code, fake.committed], [outcome, committed]);
    }
  });
}

test("the source of publishAll may commit and poll the subscription whose records wait for it", LIMIT, async () => {
  const fake = new FakeCluster(3);
  const orders = fake.subscribe();
  const [first] = await orders.poll(5_000, 1);
  async function* results() {
    yield result(first.offset);
    await orders.commit();
    assert.deepEqual([fake.committed, fake.written], [1, ["0"]]);
    yield* GENERATORS.polls(orders);
  }

  await fake.cluster.publishAll(results());

  await fake.cluster.close();
  assert.equal(fake.committed, 3);
});

test("a subscription without a group commits nothing, so it waits for no send", LIMIT, async () => {
  for (const read of [READERS.loop, READERS.poll, READERS.process]) {
    const fake = new FakeCluster(1);
    const release = hold(fake);

    await read(fake.subscribe({ group: undefined }), () => void fake.cluster.publishAll([result(0)]));

    release();
    await fake.cluster.close();
  }
});

test("a rejected record is retried if the send that reports it has failed", async () => {
  const fake = refusing(0, 2);
  const handler = ({ record }) => {
    void fake.cluster.publish(result(record.offset));
    throw new Reject("bad");
  };

  assert.deepEqual(await work(fake, 2, handler), ["RETRY", "REJECT"]);
});

test("commit waits for the sends of the current record, and throws their failure", async () => {
  const fake = refusing(1);
  const orders = fake.subscribe();
  const outcomes = [];
  const handle = async ({ offset }) => {
    void fake.cluster.publish(result(offset));
    outcomes.push(
      await orders.commit().then(
        () => fake.written.length,
        ({ code }) => code,
      ),
    );
  };

  await assert.rejects(READERS.loop(orders, handle), REFUSED);

  await fake.cluster.close();
  assert.deepEqual([outcomes, fake.committed], [[1, REFUSED.code], 1]);
});

test("a revoked partition is committed and released after its sends, and a lost one is not committed", async () => {
  for (const [how, committed] of [
    ["revoked", 2],
    ["lost", 0],
  ]) {
    const fake = new FakeCluster(2);
    const release = hold(fake);
    const orders = fake.subscribe({ untilEnd: false });
    let count = 0;
    const reading = orders.process(({ offset }) => void (count++, fake.cluster.publish(result(offset))));
    await until(() => count === 2);

    fake.tell({ [how]: [{ topic: "orders", partition: 0 }] });
    for (let turn = 0; turn < 20; turn++) await nextTurn();
    assert.ok(!fake.requests.some((request) => request.release));
    release();
    await until(() => orders.assignment().length === 0);
    await fake.cluster.close();
    await reading;

    assert.equal(fake.committed, committed);
  }
});

test("the sends after the polls of two subscriptions count for both", async () => {
  const [first, second] = [refusing(0, 1), new FakeCluster(1)];
  const both = [first.subscribe(), second.subscribe()];
  for (const orders of both) await orders.poll(5_000);

  void first.cluster.publish(result(0));

  for (const orders of both) await assert.rejects(orders.poll(5_000), REFUSED);
  await first.cluster.close();
  assert.deepEqual([first.committed, second.committed], [0, 0]);
});

test("a send from outside the handler does not hold its record", async () => {
  const fake = new FakeCluster(1);
  const release = hold(fake);
  let sent;
  const reading = READERS.loop(fake.subscribe(), () => until(() => sent));
  await until(() => fake.requests.length > 0);
  for (let turn = 0; turn < 20; turn++) await nextTurn();
  sent = fake.cluster.publish(result(0));

  await reading;

  assert.equal(fake.committed, 1);
  release();
  await fake.cluster.close();
});

test("a failure that the application passes on, or causes itself, still ends the process", () => {
  const programs = {
    RECORD_TOO_LARGE: "fake.accepts = () => false; void (async () => await send())()",
    "its own": "send().then(() => { throw new Error('its own'); })",
  };
  for (const [message, body] of Object.entries(programs)) {
    const program = `
      const fake = new (require("./fake-cluster").FakeCluster)(1);
      const send = () => fake.cluster.publish({ topic: "results", value: "x" });
      fake.onConfirm = () => console.log("committed");
      fake.subscribe().process(() => { ${body}; });`;

    const { status, stdout, stderr } = spawnSync(process.execPath, ["-e", program], {
      cwd: __dirname,
      encoding: "utf8",
    });

    assert.deepEqual([status, stdout, stderr.includes(message)], [1, "", true]);
  }
});

test("a failure that is passed on to a promise that nothing awaits fails its record, even if the process continues", () => {
  const program = `
    const { FakeCluster } = require("./fake-cluster");
    const handlers = [
      (send) => void Promise.all([send(), send()]),
      (send) => [1].forEach(async () => await send()),
      (send) => void send().catch((cause) => { throw new Error("wrapped", { cause }); }),
      (send) => void (async () => { try { await send(); } catch { throw new Error("replaced"); } })(),
      (send) => void (async () => { try { await send(); } catch {} })(),
    ];
    (async () => {
      for (const event of ["uncaughtException", "unhandledRejection"]) {
        process.on(event, () => {});
        for (const handler of handlers) {
          const fake = Object.assign(new FakeCluster(1), { accepts: () => false });
          const send = () => fake.cluster.publish({ topic: "results", value: "x" });
          const error = await fake.subscribe().process(() => handler(send)).catch((error) => error);
          await fake.cluster.close();
          console.log(error?.code, fake.committed, process.listenerCount(event));
        }
      }
    })();`;

  const { stdout } = spawnSync(process.execPath, ["-e", program], { cwd: __dirname, encoding: "utf8" });

  assert.equal(stdout, (`${REFUSED.code} 0 1\n`.repeat(4) + "undefined 1 1\n").repeat(2));
});

test("processBatches commits only the arrays before the one that has failed, even after a commit in the handler", async () => {
  const fake = new FakeCluster(9);
  const orders = fake.subscribe();
  const handler = async ([{ offset }]) => {
    await orders.commit();
    if (offset === 3) throw new Error("the database is down");
  };

  await assert.rejects(orders.processBatches(handler, { maxRecords: 3 }), /the database is down/);

  assert.deepEqual([fake.committed, orders.hasEnded, fake.openLinks], [3, true, 0]);
});

test("process refuses a generator, whose body would not run", async () => {
  const fake = new FakeCluster(1);
  const generator = function* () {};

  await assert.rejects(fake.subscribe().process(generator), /generator/);
  await assert.rejects(
    fake.subscribe().process(() => generator()),
    /generator/,
  );
  assert.equal(fake.committed, 0);
});

test("transform chooses an id of its own, unless it is given one", async () => {
  const fake = new FakeCluster(2);
  for (const id of [[], ["billing-1"]]) {
    const orders = fake.subscribe();
    await orders.transform(...id, (record) => (orders.stop(), [Object.assign(record, result(0), { offset: 7 })]), 1);
  }

  assert.match(fake.transactions.join(), /^billing-[0-9a-f-]{36},billing-1$/);
  assert.equal(fake.committed, 2);
});
