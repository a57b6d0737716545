const assert = require("node:assert/strict");
const { spawn } = require("node:child_process");
const { generateKeyPairSync } = require("node:crypto");
const { once } = require("node:events");
const { rmSync } = require("node:fs");
const { join } = require("node:path");
const { describe, it, test } = require("node:test");
const { connect } = require("../dist");
const { Connection, logService } = require("../dist/connection");
const { Renewal } = require("../dist/renewal");
const { until } = require("./fakes");
const { secureBroker } = require("./secure-broker");

/** Each returns the option `security`, and the means to change it from "first" to "second". */
const SOURCES = {
  "a token in a directory": ({ directory, write }) => [directory, () => write("token", "second")],
  "a token from a function": ({ ca }, token = "first") => [{ ca, token: () => token }, () => (token = "second")],
  "a token from an async function": ({ ca }, token = "first") => [
    { ca, token: async () => token },
    () => (token = "second"),
  ],
  "a certificate in a directory": ({ directory, read, write }) => {
    const use = (name) => ["crt", "key"].forEach((suffix) => write(`tls.${suffix}`, read(`${name}.${suffix}`)));
    use("first");
    return [directory, () => use("second")];
  },
};

/** Each leaves a directory as it is in the middle of a replacement. */
const HALF_REPLACED = {
  "a new key beside the old certificate": ({ read, write }) => write("tls.key", read("second.key")),
  "a key of another type beside the old certificate": ({ write }) =>
    write("tls.key", generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" })),
  "an empty token file": ({ write }) => write("token", ""),
  "a missing token file": ({ directory }) => rmSync(join(directory, "token")),
  "an empty ca.crt": ({ write }) => write("ca.crt", ""),
};

for (const [name, replaceHalf] of Object.entries(HALF_REPLACED)) {
  test(`new connections use the last usable credentials while the directory has ${name}`, async (context) => {
    const asksForCertificate = name.includes("certificate");
    const broker = await secureBroker(context, { asksForCertificate });
    if (asksForCertificate) SOURCES["a certificate in a directory"](broker);
    const cluster = await connect({
      brokers: broker.address,
      security: broker.directory,
      discover: false,
      onWarning() {},
    });
    context.after(() => cluster.close());

    replaceHalf(broker);

    await cluster.transact("id", [{ topic: "ledger", value: "x" }]);
    const opened = broker.streams.length;
    await Promise.race([cluster.queue("billing").process(() => {}), until(() => broker.streams.length > opened)]);
    assert.deepEqual([broker.transactedAs, broker.streams[opened].credential], ["first", "first"]);
  });
}

test("connect names an empty token file", async (context) => {
  const { address, directory, write } = await secureBroker(context);
  write("token", "");

  await assert.rejects(connect({ brokers: address, security: directory }), {
    code: "INVALID_CONFIG",
    message: /lograft-security-.* the file token is empty/,
  });
});

// These tests wait for the check that comes once a second, so they run side by side.
describe("renewal", { concurrency: true }, () => {
  for (const [name, sourceOf] of Object.entries(SOURCES)) {
    it(`open streams and later calls continue with ${name}, also after a failed renewal`, async (context) => {
      const broker = await secureBroker(context, { asksForCertificate: name.includes("certificate") });
      const [security, change] = sourceOf(broker);
      const connection = new Connection([broker.address], security, "test", () => {});
      const links = [connection.open(), connection.open()];
      context.after(() => links.forEach((link) => link.close()));
      const streams = [links[0].stream(logService.Publish), links[1].streamWithHeartbeats(logService.Work)];
      const credentials = () => broker.streams.map(({ credential }) => credential).join();
      await until(() => credentials() === "first,first");

      broker.refusals = 1;
      change();

      await until(() => credentials() === "second,second");
      await links[1].call(logService.Transact, {}, 30_000);
      assert.deepEqual([broker.transactedAs, broker.renewals], ["second", 3]);
      assert.ok(streams.every(({ isQuiet }) => isQuiet));
    });
  }

  it("a worker's stream continues after a GOAWAY, for longer than gRPC would wait with a ping", async (context) => {
    const broker = await secureBroker(context);
    const link = new Connection([broker.address], broker.directory, "test", () => {}, false, 6_000).open();
    context.after(() => link.close());
    const stream = link.streamWithHeartbeats(logService.Work);
    stream.send({});
    await until(() => broker.streams.length === 1);
    const [opened] = broker.streams;
    opened.call.on("data", () => opened.call.write({}));

    broker.sendGoAway();

    // A heartbeat comes once a second.
    for (let count = 1; count <= 8; count++) await until(() => opened.requests >= count || stream.failure);
    assert.equal(stream.failure, undefined);
  });

  it("a worker's stream is renewed from a directory while the event loop is blocked", async (context) => {
    const broker = await secureBroker(context);
    const program = `
    const [brokers, security] = process.argv.slice(1);
    require("../dist").connect({ brokers, security, discover: false }).then((cluster) =>
      cluster.queue("billing").process(() => {
        require("node:fs").writeSync(1, "blocked");
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      }));`;
    const worker = spawn(process.execPath, ["-e", program, broker.address, broker.directory], { cwd: __dirname });
    context.after(() => worker.kill());
    await until(() => broker.streams.length === 2);
    broker.streams[1].call.write({ deliveries: [{ id: 1, record: { topic: "orders" } }] });
    await once(worker.stdout, "data");

    broker.write("token", "second");

    await until(() => broker.streams[1].credential === "second");
  });
});

test("a function for the token that fails is asked again, and does not end a worker", async (context) => {
  const broker = await secureBroker(context);
  const outcomes = ["first", new Error("the provider is down"), undefined];
  const token = async () => {
    const outcome = outcomes.length > 0 ? outcomes.shift() : "second";
    if (outcome instanceof Error) throw outcome;
    return outcome;
  };
  const warnings = [];
  const onWarning = (message) => warnings.push(message);
  const cluster = await connect({
    brokers: broker.address,
    security: { ca: broker.ca, token },
    discover: false,
    onWarning,
  });

  const working = cluster.queue("billing").process(() => {});

  await until(() => broker.streams[1]?.credential === "second");
  await cluster.close();
  await working;
  assert.match(warnings.join(), /working is retried.*the provider is down/);
});

test("a transaction that was not sent, because the function for the token has failed, is retried", async (context) => {
  const { address, ca } = await secureBroker(context);
  // The calls are the probe of connect, the probe of the transaction, and the transaction.
  let calls = 0;
  const token = () => (++calls === 3 ? assert.fail("the provider is down") : "first");
  const cluster = await connect({ brokers: address, security: { ca, token }, discover: false, onWarning() {} });
  context.after(() => cluster.close());

  await cluster.transact("id", [{ topic: "ledger", value: "x" }]);

  assert.equal(calls, 5);
});

test("connect names the failure of the function for the token", async (context) => {
  const { address, ca } = await secureBroker(context);
  const token = () => assert.fail("the provider is down");

  await assert.rejects(
    connect({ brokers: address, security: { ca, token }, connectTimeoutMs: 0 }),
    /the provider is down/,
  );
});

test("only streams with other credentials are renewed, and lasting failures are reported", async (context) => {
  const timers = context.mock.method(globalThis, "setInterval", () => ({ unref() {} }));
  const [renewed, warnings] = [[], []];
  let identity = async () => "second";
  const credentials = { identity: () => identity(), renew: async (tickets) => renewed.push(tickets) };
  const renewal = new Renewal(credentials, (message) => warnings.push(message));
  const check = () => (timers.mock.calls[0].arguments[0](), new Promise(setImmediate));
  for (const [ticket, used] of Object.entries({ old: "first", ended: "first", new: "second" }))
    renewal.add(ticket, used);
  renewal.remove("ended");

  for (let second = 0; second < 3; second++) await check();
  identity = async () => assert.fail("half written");
  for (let second = 0; second < 3; second++) await check();

  assert.deepEqual(renewed, [["old"]]);
  assert.match(warnings.join("\n"), /^renewing .*half written$/);
});
