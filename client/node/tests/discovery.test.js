const assert = require("node:assert/strict");
const { test } = require("node:test");
const { promisify } = require("node:util");
const { Server, ServerCredentials } = require("@grpc/grpc-js");
const { Connection, metadataService } = require("../dist/connection");
const { learnBrokers } = require("../dist/discovery");
const { LograftError } = require("../dist/errors");

const BROKERS = [1, 2, 3, 4].map((port) => ({
  endpoint: { host: "in", port },
  externalEndpoint: { host: "out", port },
  fenced: port === 4,
}));

/** The addresses that a client tries, in their order. */
async function used(listed, clusterAt = () => "ours", brokers = BROKERS) {
  const connection = new Connection([listed]);
  connection.open = (address) => ({
    call: async () =>
      clusterAt(address)
        ? { clusterId: clusterAt(address), brokers }
        : Promise.reject(new LograftError("UNAVAILABLE", "")),
    close() {},
  });
  await learnBrokers(connection);
  const addresses = [];
  for (; !addresses.includes(connection.address); connection.avoid({ address: connection.address }))
    addresses.push(connection.address);
  return addresses;
}

test("clients spread over the live brokers", async () => {
  const clients = await Promise.all(Array.from({ length: 100 }, () => used("service:1")));

  assert.deepEqual(new Set(clients.map(([first]) => first)), new Set(["in:1", "in:2", "in:3"]));
});

test("a single broker is used at the given address", async () => {
  assert.deepEqual(await used("mapped:1", () => "ours", BROKERS.slice(0, 1)), ["mapped:1"]);
});

test("a client from outside stays with the external addresses", async () => {
  assert.deepEqual((await used("out:1")).sort(), ["out:1", "out:2", "out:3"]);
});

test("an address that leads nowhere or to another cluster is left out", async () => {
  const clusters = { "tunnel:1": "ours", "in:1": "other", "in:2": "ours" };

  assert.deepEqual(await used("tunnel:1", (address) => clusters[address]), ["in:2", "tunnel:1"]);
});

test("loopback is external in any spelling", async () => {
  const published = BROKERS.map(({ endpoint }) => ({
    endpoint,
    externalEndpoint: { host: "localhost", port: endpoint.port },
  }));

  assert.ok((await used("127.0.0.1:1", () => "ours", published)).includes("localhost:2"));
});

test("a learned address is used for its cluster alone", async (t) => {
  const targets = [];
  const server = new Server();
  t.after(() => server.forceShutdown());
  const port = await promisify(server.bindAsync.bind(server))("127.0.0.1:0", ServerCredentials.createInsecure());
  const broker = { endpoint: { host: "localhost", port } };
  server.addService(metadataService, {
    DescribeCluster: (call, answer) => {
      targets.push(call.metadata.get("lograft-target-cluster"));
      answer(null, { clusterId: "ours", brokers: [broker, { ...broker, fenced: true }] });
    },
  });

  await learnBrokers(new Connection([`127.0.0.1:${port}`], undefined, "test"));

  assert.deepEqual(targets, [[], ["ours"]]);
});
