// Interrupts each kind of reader in each way, at each turn of the event loop in turn.

const assert = require("node:assert/strict");
const { spawn } = require("node:child_process");
const { once } = require("node:events");
const { test } = require("node:test");
const { setImmediate: nextTurn } = require("node:timers/promises");
const { connect } = require("../dist");
const { Retry } = require("../dist/worker");
const { FakeCluster } = require("./fake-cluster");
const { until } = require("./fakes");
const { secureBroker } = require("./secure-broker");

const COUNT = 4;
// All records are handled and committed within fewer turns.
const TURNS = 30;
const PLANTED = new Error("planted");
const fail = () => {
  throw PLANTED;
};

const READERS = {
  async loop(run, handle) {
    run.iterator = run.orders[Symbol.asyncIterator]();
    for await (const record of run.iterator) await handle(record);
  },
  async batches(run, handle) {
    run.iterator = run.orders.batches(2);
    for await (const records of run.iterator) for (const record of records) await handle(record);
  },
  async poll({ orders }, handle) {
    try {
      while (!orders.hasEnded) for (const record of await orders.poll(1_000, 2)) await handle(record);
    } finally {
      await orders.close();
    }
  },
  process: ({ orders }, handle) => orders.process(handle),
  processBatches: ({ orders }, handle) =>
    orders.processBatches(
      async (records) => {
        for (const record of records) await handle(record);
      },
      { maxRecords: 2 },
    ),
  transform: ({ orders }, handle) => orders.transform(async (record) => (await handle(record), [])),
  queue: (run, handle) =>
    (run.worker = run.fake.cluster.queue("billing")).process(({ record }) => handle(record), { concurrency: 2 }),
};

/** Each ends the reader. One that does not apply to a reader stops it. */
const INTERRUPTIONS = {
  stop: (run) => (run.worker ?? run.orders).stop(),
  abort: (run) => (run.worker ? run.worker.stop() : run.controller.abort()),
  "the subscription's close": (run) => (run.worker ? run.worker.stop() : run.orders.close()),
  "the cluster's close": (run) => run.fake.cluster.close(),
  "the cluster's close without time": (run) => run.fake.cluster.close({ timeoutMs: 0 }),
  return: (run) => run.iterator?.return() ?? INTERRUPTIONS.stop(run),
  throw: (run) => run.iterator?.throw(PLANTED) ?? INTERRUPTIONS.stop(run),
  "a handler's error": (run) => ((run.afterWork = fail), INTERRUPTIONS.stop(run)),
  "a refused result": (run) => (
    (run.fake.accepts = async (value) => value.startsWith("other")),
    INTERRUPTIONS.stop(run)
  ),
  "a callback's error": (run) => {
    run.onRebalance = fail;
    if (!run.worker && run.orders.assignment().length > 0) run.fake.tell({ revoked: run.orders.assignment() });
    else INTERRUPTIONS.stop(run);
  },
};

/** Returns what has gone wrong. An exit could come after any request, so the promises are checked after each. */
async function interrupted(read, interrupt, turns) {
  const fake = new FakeCluster(COUNT);
  const run = { fake, controller: new AbortController(), afterWork() {}, onRebalance() {} };
  const onRebalance = () => run.onRebalance();
  run.orders = fake.subscribe({
    untilEnd: false,
    signal: run.controller.signal,
    onAssign: onRebalance,
    onRevoke: onRebalance,
  });
  const handled = new Set();
  const faults = [];
  const others = [];
  fake.onConfirm = () => {
    for (let offset = 0; offset < COUNT; offset++) {
      const isConfirmed = offset < fake.committed || fake.settled.get(offset) === "ACK";
      if (isConfirmed && !(handled.has(offset) && fake.written.includes(`${offset}`))) faults.push(`${offset} is lost`);
    }
  };
  const handle = async ({ offset }) => {
    const sent = fake.cluster.publish({ topic: "results", value: `${offset}` });
    // The code after the end of a poll's subscription is no handler, so it waits for its sends.
    const isTracked = read !== READERS.poll || !run.orders.hasEnded;
    await (isTracked ? nextTurn() : sent);
    run.afterWork();
    handled.add(offset);
  };
  const outcome = (promise) =>
    Promise.resolve(promise).then(
      () => undefined,
      (error) => error,
    );

  const reading = outcome(read(run, handle));
  for (let turn = 0; turn < turns; turn++) {
    others.push(outcome(fake.cluster.publish({ topic: "results", value: `other ${turn}` })));
    await nextTurn();
  }
  const errors = await Promise.all([outcome(interrupt(run)), reading]);
  await fake.cluster.close();
  await until(() => fake.openLinks === 0);

  for (const error of errors) if (error && !/planted|closed/.test(error.message)) faults.push(error.stack);
  for (const [turn, error] of (await Promise.all(others)).entries()) {
    const copies = fake.written.filter((value) => value === `other ${turn}`).length;
    const mayFail = interrupt === INTERRUPTIONS["the cluster's close without time"];
    if (error ? !mayFail : copies !== 1) faults.push(`another record has ${copies} copies and the error ${error}`);
  }
  return faults.map((fault) => `after ${turns} turns: ${fault}`);
}

for (const [reader, read] of Object.entries(READERS)) {
  for (const [interruption, interrupt] of Object.entries(INTERRUPTIONS)) {
    test(`${reader}: ${interruption} at any point loses no record and hangs nothing`, { timeout: 60_000 }, async () => {
      const runs = Array.from({ length: TURNS }, (_, turns) => interrupted(read, interrupt, turns));

      assert.deepEqual((await Promise.all(runs)).flat(), []);
    });
  }
}

test("a getter that throws, at any read of a message, fails only its own record", async () => {
  const senders = {
    publish:
      ({ cluster }) =>
      (message) =>
        cluster.publish(message),
    publishAll:
      ({ cluster }) =>
      (message) =>
        cluster.publishAll([message]),
    transact:
      ({ cluster }) =>
      (message) =>
        cluster.transact("id", [message]),
    named:
      ({ cluster }, producer = cluster.namedProducer("relay")) =>
      (message) =>
        producer.publish(message),
  };
  for (const [name, senderOf] of Object.entries(senders)) {
    for (let failsAt = 0, hasFailed = true; hasFailed; failsAt++) {
      const fake = new FakeCluster(0);
      const send = senderOf(fake);
      let reads = 0;
      const get = (target, key) => (key !== "then" && reads++ === failsAt ? fail() : target[key]);
      const messages = [1, 2, 3].map((sequence) => ({ topic: "results", value: `${sequence}`, sequence, headers: {} }));

      const outcomes = await Promise.allSettled([messages[0], new Proxy(messages[1], { get }), messages[2]].map(send));

      await fake.cluster.close();
      hasFailed = outcomes[1].reason === PLANTED;
      assert.equal(fake.written.sort().join(), hasFailed ? "1,3" : "1,2,3", `${name}, read ${failsAt}`);
    }
  }
});

test("an error whose getters throw is retried like any other", { timeout: 60_000 }, async () => {
  const unreadable = (error, name) => Object.defineProperty(error, name, { get: fail });
  const errors = [
    unreadable(new Error(), "message"),
    unreadable(new Retry(), "afterMs"),
    new Proxy({}, { getPrototypeOf: fail, get: fail }),
  ];
  const fake = new FakeCluster(errors.length);

  const working = fake.cluster.queue("billing").process(({ record }) => {
    throw errors[record.offset];
  });

  await until(() => fake.settled.size === errors.length);
  await fake.cluster.close();
  await working;
  assert.deepEqual([...fake.settled.values()], Array(errors.length).fill("RETRY"));
});

test("an error of onWarning does not end a worker", async (context) => {
  const broker = await secureBroker(context);
  const printed = context.mock.method(console, "warn", () => {});
  const cluster = await connect({
    brokers: broker.address,
    security: broker.directory,
    discover: false,
    onWarning: fail,
  });
  const working = cluster.queue("billing").process(() => {});
  await until(() => broker.streams.length === 2);

  broker.streams[1].call.write({ warning: "a partition has no leader" });

  await until(() => printed.mock.calls.length > 0);
  await cluster.close();
  await working;
  assert.match(printed.mock.calls[0].arguments[0], /no leader\n.*onWarning has failed: Error: planted/);
});

test(
  "process.exit ends the process while the thread starts, in a handler, and during close",
  { timeout: 60_000 },
  async (context) => {
    const exits = {
      start: "worker.process(() => {}); setImmediate(exit)",
      handler: "worker.process(exit)",
      close: "worker.process(() => new Promise(() => { cluster.close(); setImmediate(exit); }))",
    };
    for (const [point, code] of Object.entries(exits)) {
      const broker = await secureBroker(context);
      const program = `
      const [brokers, security] = process.argv.slice(1);
      require("../dist").connect({ brokers, security, discover: false }).then((cluster) => {
        const worker = cluster.queue("billing");
        const exit = () => (cluster.publish({ topic: "results", value: "x" }), process.exit(7));
        ${code};
      });`;
      const child = spawn(process.execPath, ["-e", program, broker.address, broker.directory], { cwd: __dirname });
      context.after(() => child.kill());
      const [ended, printed] = [once(child, "exit"), child.stderr.toArray()];
      const settled = [];
      if (point !== "start") {
        await until(() => broker.streams.length === 2);
        broker.streams[1].call.on("data", ({ settle }) => settled.push(...settle));
        broker.streams[1].call.write({ deliveries: [{ id: 1, record: { topic: "orders" } }] });
      }

      assert.deepEqual([(await ended)[0], settled], [7, []], point);
      assert.match((await printed).join(""), /1 unacknowledged records may be lost/);
    }
  },
);
