// Writes to a broker that does not know PublishBatch.

import assert from "node:assert/strict";
import { connect } from "@lograft/client";

const all = Array.from({ length: 2_500 }, (_, number) => number);
const cluster = await connect();
await cluster.admin.createTopic("js-old", { partitions: 1, ifAbsent: true });
const refused = assert.rejects(cluster.publish({ topic: "js-old", value: "x", timestampMs: -1 }), {
  code: "INVALID_REQUEST",
});
const written = await Promise.all(all.map((number) => cluster.publish({ topic: "js-old", value: String(number) })));
await refused;
assert.deepEqual(
  written.map(({ offset }) => offset),
  all,
);
assert.equal((await cluster.admin.describeTopic("js-old")).partitions[0].endOffset, all.length);
await cluster.close();
console.log("passed");
