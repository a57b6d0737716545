const assert = require("node:assert/strict");
const { Duplex, Readable, Transform, Writable } = require("node:stream");
const { pipeline } = require("node:stream/promises");
const { test } = require("node:test");
const { setImmediate: nextTurn } = require("node:timers/promises");
const { FakeCluster } = require("./fake-cluster");
const { until } = require("./fakes");

const COUNT = 40;
const REFUSAL = { name: "TypeError", message: /processBatches/ };
const slowly = () => new Transform({ objectMode: true, transform: (item, _, done) => setImmediate(done, null, item) });
const sink = (taken = []) =>
  new Writable({ objectMode: true, write: (item, _, done) => setImmediate(() => done(void taken.push(item))) });

async function* copy(records) {
  for await (const record of records) yield record;
}

async function* copyLater(records) {
  await nextTurn();
  yield* copy(records);
}

/** Each asks for a record before the one before it is handled. */
const READERS = {
  "a pipeline": (orders) => pipeline(orders, sink()),
  "a pipeline of batches": (orders) => pipeline(orders.batches(1), sink()),
  "a pipeline with a transform": (orders) => pipeline(orders, slowly(), sink()),
  "a pipeline with a generator": (orders) => pipeline(orders, copy, sink()),
  "a pipeline with a generator that waits first": (orders) => pipeline(orders, copyLater, sink()),
  "a pipeline with many generators": (orders) => pipeline(orders, ...Array(12).fill(copy), sink()),
  "a duplex stream": (orders) => pipeline(orders, Duplex.from(copy), sink()),
  "Readable.from": (orders) => Readable.from(orders).toArray(),
  "Readable.from of a generator": (orders) => pipeline(Readable.from(copyLater(orders)), sink()),
  "a web stream": (orders) => ReadableStream.from(orders).pipeTo(new WritableStream({}, { highWaterMark: 16 })),
  "calls of next at once": (orders) => {
    const records = orders[Symbol.asyncIterator]();
    return Promise.all([1, 2, 3, 4].map(() => records.next()));
  },
};

for (const [name, read] of Object.entries(READERS)) {
  test(`a group refuses ${name}, and commits nothing`, async () => {
    const fake = new FakeCluster(COUNT);

    await assert.rejects(read(fake.subscribe()), REFUSAL);

    await fake.cluster.close();
    assert.deepEqual([fake.committed, fake.warnings], [0, []]);
    await until(() => fake.openLinks === 0);
  });

  test(`without a group, ${name} may read`, async () => {
    const fake = new FakeCluster(3);

    await read(fake.subscribe({ group: undefined }));

    await fake.cluster.close();
  });
}

test("a pipeline is refused however the application has set up its stack traces", async (context) => {
  const { stackTraceLimit, prepareStackTrace } = Error;
  context.after(() => Object.assign(Error, { stackTraceLimit, prepareStackTrace }));
  const own = { stackTraceLimit: 0, prepareStackTrace: () => "hidden" };
  Object.assign(Error, own);

  await assert.rejects(pipeline(new FakeCluster(3).subscribe(), sink()), REFUSAL);

  assert.deepEqual([Error.stackTraceLimit, Error.prepareStackTrace], Object.values(own));
});

test("a handler may give each array to a pipeline", async () => {
  const fake = new FakeCluster(COUNT);
  const taken = [];
  fake.onConfirm = () => assert.ok(fake.committed <= taken.length);

  await fake.subscribe().processBatches((records) => pipeline(records, slowly(), sink(taken)), { maxRecords: 7 });

  assert.deepEqual([taken.length, fake.committed], [COUNT, COUNT]);
});

test("a stream that is destroyed on a quiet topic ends its subscription", async () => {
  const fake = new FakeCluster(1);
  const taken = [];
  const stream = Readable.from(fake.subscribe({ group: undefined, untilEnd: false }));
  stream.on("data", (record) => taken.push(record));
  await until(() => taken.length === 1);

  stream.destroy();

  await until(() => stream.closed && fake.openLinks === 0);
});
