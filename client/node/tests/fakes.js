// Brokers that follow a script, in place of gRPC.

const { EventEmitter } = require("node:events");
const { status } = require("@grpc/grpc-js");
const { QueuedStream } = require("../dist/stream");

exports.described = (name, count) => ({
  name,
  topicId: Buffer.from(name),
  partitions: Array(count).fill({ leader: 1 }),
});

/** Has one script for each link that is opened. A script gets each request, and the means to answer or to die. */
exports.scriptedConnection = (...scripts) => {
  const links = scripts.map((script) => {
    const call = new EventEmitter();
    const requests = [];
    const broker = {
      answer: (response) => call.emit("data", response),
      refuse: (details, data) =>
        call.emit("error", { details, metadata: { get: () => [statusTrailer("BUSY", data)] } }),
      die: (code = status.UNAVAILABLE) => call.emit("error", { code, details: "the broker is gone" }),
    };
    call.write = (request) => {
      requests.push(request);
      setImmediate(() => script(request, broker));
    };
    call.end = () => setImmediate(() => call.emit("end") && call.emit("status", { code: status.OK }));
    const stream = () => new QueuedStream(call, "broker:7400");
    const describe = async (_, { names }) => ({ topics: names.map((name) => exports.described(name, 1)) });
    return {
      requests,
      broker,
      call: describe,
      address: "broker:7400",
      stream,
      streamWithHeartbeats: stream,
      close() {},
    };
  });
  const unopened = [...links];
  const avoided = [];
  const warnings = [];
  return {
    links,
    avoided,
    open: () => unopened.shift(),
    avoid: (link) => avoided.push(link),
    warnings,
    warn: (message) => warnings.push(message),
    sessionTimeoutMs: 30_000,
    tracing: true,
  };
};

/** A response of a Subscribe stream. */
exports.response = (fields) => ({
  records: [],
  assigned: [],
  revoked: [],
  committed: [],
  lost: [],
  sought: [],
  atEnd: false,
  ...fields,
});

/** Waits for something that takes only a few turns of the event loop, or a short pause before a retry. */
exports.until = async (condition) => {
  for (const deadline = Date.now() + 30_000; !condition(); await new Promise((resolve) => setTimeout(resolve, 1))) {
    if (Date.now() > deadline) throw new Error(`never true: ${condition}`);
  }
};

/** Encodes the google.rpc.Status with which a broker ends a call. */
function statusTrailer(code, metadata = {}) {
  const field = (number, ...parts) => {
    const value = Buffer.concat(parts.map((part) => Buffer.from(part)));
    const size = value.length < 128 ? [value.length] : [(value.length % 128) + 128, value.length >> 7];
    return Buffer.from([(number << 3) | 2, ...size, ...value]);
  };
  const entries = Object.entries(metadata).map(([key, value]) => field(3, field(1, key), field(2, value)));
  return Buffer.from([8, 8, ...field(3, field(2, field(1, `ERROR_CODE_${code}`), field(2, "lograft.io"), ...entries))]);
}
exports.statusTrailer = statusTrailer;
