const assert = require("node:assert/strict");
const { Duplex, Readable, Transform, Writable } = require("node:stream");
const { pipeline } = require("node:stream/promises");
const { test } = require("node:test");
const { FakeCluster } = require("./fake-cluster");
const { until } = require("./fakes");

const COUNT = 40;
const slowly = () => new Transform({ objectMode: true, transform: (item, _, done) => setImmediate(done, null, item) });

/** The streams before the sink. */
const SOURCES = {
  "a subscription": (orders) => [orders],
  "a subscription and a transform": (orders) => [orders, slowly()],
  "Readable.from": (orders) => [Readable.from(orders)],
  "Readable.from and a transform": (orders) => [Readable.from(orders, { highWaterMark: 16 }), slowly()],
  batches: (orders) => [orders.batches(1)],
  // The transforms of the package readable-stream are no instances of the class of Node.js.
  "a transform of a library": (orders) => [
    orders,
    slowly(),
    Object.setPrototypeOf(
      slowly(),
      Object.create(Duplex.prototype, Object.getOwnPropertyDescriptors(Transform.prototype)),
    ),
  ],
};

/** Pipes the records into a sink that fails at an offset, and checks each commit against what the sink has taken. */
async function pipe(source, failsAt) {
  const fake = new FakeCluster(COUNT);
  let taken = 0;
  let ahead = 0;
  fake.onConfirm = () => (ahead = Math.max(ahead, fake.committed - taken));
  const write = (_item, _, done) =>
    setTimeout(() => (taken === failsAt ? done(new Error("the database is down")) : (taken++, done())), 1);
  const orders = fake.subscribe();
  const outcome = await pipeline(...source(orders), new Writable({ objectMode: true, write })).catch(String);
  await fake.cluster.close();
  assert.equal(ahead, 0);
  return { outcome, fake };
}

for (const [name, source] of Object.entries(SOURCES)) {
  test(`a pipeline from ${name} commits no record that its sink has not taken`, async () => {
    for (const failsAt of [0, 10, COUNT - 1]) {
      assert.equal((await pipe(source, failsAt)).outcome, "Error: the database is down");
    }
  });

  test(`a pipeline from ${name} that ends normally commits all records`, async () => {
    const { outcome, fake } = await pipe(source, -1);

    assert.deepEqual([outcome, fake.committed, fake.warnings], [undefined, COUNT, []]);
  });
}

test("streams that are always busy still let their records be committed", async (context) => {
  const fake = new FakeCluster(200);
  let taken = 0;
  let firstCommitAt;
  context.mock.method(performance, "now", () => taken * 100);
  fake.onConfirm = () => (firstCommitAt ??= taken);
  const sink = new Writable({ objectMode: true, write: (_item, _, done) => setTimeout(() => done(void taken++), 1) });

  await pipeline(fake.subscribe(), slowly(), sink);

  assert.ok(firstCommitAt < 150, `the first commit came after ${firstCommitAt} records`);
});

test("a pipeline is recognised however the application has set up its stack traces", async (context) => {
  const { stackTraceLimit, prepareStackTrace } = Error;
  context.after(() => Object.assign(Error, { stackTraceLimit, prepareStackTrace }));
  const own = { stackTraceLimit: 0, prepareStackTrace: () => "hidden" };
  Object.assign(Error, own);

  await pipe(SOURCES["a subscription"], 10);

  assert.deepEqual([Error.stackTraceLimit, Error.prepareStackTrace], Object.values(own));
});

test("a sink may commit", async () => {
  const fake = new FakeCluster(3);
  const orders = fake.subscribe();
  const write = (_item, _, done) => void setImmediate(() => orders.commit().then(done, done));

  await pipeline(orders, new Writable({ objectMode: true, write }));

  assert.equal(fake.committed, 3);
});

test("the package warns once where it cannot see the sink", async () => {
  const sink = () => new Writable({ objectMode: true, write: (_item, _, done) => done() });
  const copy = async function* (records) {
    for await (const record of records) yield record;
  };
  const readers = [
    (orders) => pipeline(orders, copy, sink()),
    (orders) => pipeline(Readable.from(copy(orders)), sink()),
    (orders) => pipeline(orders, Duplex.from(copy), sink()),
    (orders) => Readable.from(orders).toArray(),
    async (orders) => {
      const records = orders[Symbol.asyncIterator]();
      await Promise.all([1, 2, 3, 4].map(() => records.next()));
    },
  ];
  for (const read of readers) {
    const fake = new FakeCluster(3);

    await read(fake.subscribe());

    assert.match(fake.warnings.join("\n"), /^records are read ahead.*$/, String(read));
    assert.equal(fake.committed, 3);
  }
});

test("a stream that is destroyed on a quiet topic ends its subscription", async () => {
  const fake = new FakeCluster(1);
  const stream = Readable.from(fake.subscribe({ untilEnd: false, maxPollIntervalMs: 1_000 })).resume();
  await until(() => fake.committed === 1);

  stream.destroy();

  await until(() => stream.closed && fake.openLinks === 0);
});

test("the methods of Node.js are the same after a pipeline as before", async () => {
  const methods = () => [Readable.prototype.push, Writable.prototype.write, Duplex.prototype.write];
  const before = methods();

  await Promise.all(Object.values(SOURCES).map((source) => pipe(source, -1)));

  assert.deepEqual(methods(), before);
});
