const assert = require("node:assert/strict");
const { test } = require("node:test");
const { LograftError } = require("../dist");
const { SilenceWatch } = require("../dist/silence-watch");

function watched(context, probe) {
  const timers = context.mock.method(globalThis, "setInterval", () => ({ unref() {} }));
  const losses = [];
  const watch = new SilenceWatch(probe, (reason) => losses.push(reason));
  const pass = async (seconds) => {
    for (let second = 0; second < seconds; second++) {
      timers.mock.calls[0].arguments[0]();
      await new Promise(setImmediate);
    }
  };
  return { watch, losses, pass };
}

const failing = (code) => () => Promise.reject(new LograftError(code, "planted"));

test("a stream is lost once it is silent and its broker answers no probe", async (context) => {
  const { watch, losses, pass } = watched(context, failing("REQUEST_TIMED_OUT"));

  for (let beat = 0; beat < 20; beat++) {
    await pass(5);
    watch.heard();
  }
  assert.deepEqual(losses, []);
  await pass(7);

  assert.match(losses.join(), /does not answer.*planted/);
});

test("a response during a probe that fails keeps the stream", async (context) => {
  const { watch, losses, pass } = watched(context, () => {
    watch.heard();
    return failing("UNAVAILABLE")();
  });

  await pass(20);

  assert.deepEqual(losses, []);
});

for (const [name, probe] of Object.entries({ accepts: async () => {}, refuses: failing("UNAUTHENTICATED") })) {
  test(`if a broker ${name} the probes, a silent stream is lost after a minute`, async (context) => {
    const { watch, losses, pass } = watched(context, probe);

    await pass(30);
    watch.heard();
    await pass(59);
    assert.deepEqual(losses, []);
    await pass(1);

    assert.match(losses.join(), /no heartbeat was answered/);
  });
}
