const assert = require("node:assert/strict");
const { test } = require("node:test");
const { ofCall, refusesProducer, refusesStream } = require("../dist/errors");
const { statusTrailer } = require("./fakes");

const errorOf = (details, trailer) => ofCall({ details, metadata: { get: () => [trailer] } }, "broker:7400");

test("the package words a remedy that it knows", () => {
  const reason = "ä".repeat(200);
  const error = errorOf("for commands", statusTrailer("UNAUTHENTICATED", { reason, remedy: "PROVIDE_CREDENTIALS" }));

  assert.equal(
    error.message,
    `UNAUTHENTICATED: ${reason}; pass the client's files with connect({ security: DIR }) or LOGRAFT_SECURITY`,
  );
  assert.equal(
    errorOf("full; wait", statusTrailer("BUSY", { reason: "full", remedy: "NEWER" })).message,
    "BUSY: full; wait",
  );
});

test("only the data prove that a stream wrote nothing", () => {
  assert.ok(refusesStream(errorOf("full", statusTrailer("BUSY", { limit: "publish-streams" }))));
  assert.ok(
    !refusesStream(errorOf("full", statusTrailer("BUSY", { limit: "publish-streams", may_be_written: "true" }))),
  );
  assert.ok(!refusesStream(errorOf("full", statusTrailer("BUSY"))));
});

test("only the data name the limit", () => {
  assert.ok(refusesProducer(errorOf("full", statusTrailer("BUSY", { limit: "max.producer.states" }))));
  assert.ok(!refusesProducer(errorOf("full (limit max.producer.states)", statusTrailer("BUSY"))));
});

test("a truncated trailer is ignored", () => {
  const whole = statusTrailer("BUSY", { limit: "open-calls" });
  for (let size = 0; size < whole.length; size++)
    assert.equal(errorOf("full", whole.subarray(0, size)).code, "UNAVAILABLE");
});
