// One broker in memory, whose answers to sends the test decides. It has a topic "orders" and a queue of the same records.

const { EventEmitter } = require("node:events");
const { status } = require("@grpc/grpc-js");
const { Cluster } = require("../dist/cluster");
const { QueuedStream } = require("../dist/stream");
const { described, response } = require("./fakes");

const PARTITION = { topic: "orders", partition: 0 };
const REFUSED = { code: "ERROR_CODE_RECORD_TOO_LARGE", message: "planted" };

exports.FakeCluster = class {
  /** The group's offset. */
  committed = 0;
  /** The action for each settled record of the queue, by its offset. */
  settled = new Map();
  /** The values of the written records. */
  written = [];
  transactions = [];
  warnings = [];
  /** The requests of the Subscribe streams. */
  requests = [];
  openLinks = 0;
  /** Decides whether a record with this value is written. It may take its time. */
  accepts = async (_value) => true;
  /** Runs after each commit and each settlement. */
  onConfirm = () => {};
  #records;
  #subscriber;

  constructor(recordCount) {
    this.#records = Array.from({ length: recordCount }, (_, offset) => ({ ...PARTITION, offset, headers: [] }));
    const warn = (message) => this.warnings.push(message);
    const connection = { open: () => this.#link(), avoid() {}, warn, sessionTimeoutMs: 30_000, tracing: false };
    this.cluster = new Cluster(connection, 60_000, 1 << 20);
  }

  subscribe(options) {
    return this.cluster.subscribe("orders", { group: "billing", untilEnd: true, ...options });
  }

  /** Sends the subscription a response with these fields. */
  tell(fields) {
    this.#subscriber(response(fields));
  }

  #link() {
    const calls = [];
    let isOpen = true;
    this.openLinks++;
    const stream = ({ path }) => {
      const call = new EventEmitter();
      const answer = (message) => isOpen && call.emit("data", message);
      let previous = Promise.resolve();
      const inTurn = (step) => (previous = previous.then(() => new Promise(setImmediate)).then(step));
      call.write = (request) => inTurn(() => isOpen && this[`on${path.split("/").at(-1)}`](request, answer));
      call.end = () => {
        call.writableEnded = true;
        void inTurn(() => call.emit("end") && call.emit("status", { code: status.OK }));
      };
      calls.push(call);
      return new QueuedStream(call, "broker:7400");
    };
    const close = () => {
      if (isOpen) this.openLinks--;
      isOpen = false;
      for (const call of calls) setImmediate(() => call.emit("error", { code: status.CANCELLED, details: "closed" }));
    };
    const call = async (_, request) =>
      request.names ? { topics: request.names.map((name) => described(name, 1)) } : this.#transact(request);
    return { address: "broker:7400", stream, streamWithHeartbeats: stream, call, async probe() {}, close };
  }

  async #write({ record }) {
    if (!(await this.accepts(`${record.value}`))) return { failure: REFUSED };
    return { partition: 0, offset: this.written.push(`${record.value}`) - 1 };
  }

  #commit([position]) {
    this.committed = position?.offset ?? this.committed;
    this.onConfirm();
  }

  #transact({ transactionalId, records = [], commits = [] }) {
    this.transactions.push(transactionalId);
    const places = records.map(({ record }) => ({ partition: 0, offset: this.written.push(`${record.value}`) - 1 }));
    this.#commit(commits);
    return { records: places };
  }

  async onPublish(request, answer) {
    answer(await this.#write(request));
  }

  async onPublishBatch({ correlationId, records }, answer) {
    const results = [];
    for (const record of records) results.push({ ...(await this.#write(record)), correlationId: results.length });
    answer({ correlationId, results, failedCount: 0, pendingCount: 0 });
  }

  onSubscribe(request, answer) {
    const { start, commit } = request;
    this.requests.push(request);
    this.#subscriber = answer;
    if (start) {
      const assigned = [{ ...PARTITION, offset: this.committed }];
      const records = this.#records.slice(this.committed);
      this.tell({ started: true, assigned, records, creditUsed: 1, atEnd: Boolean(start.untilEnd) });
    } else if (commit) {
      this.#commit(commit.positions);
      this.tell({ committed: commit.positions });
    }
  }

  onWork({ settle = [], credit = 0 }, answer) {
    for (const { id, action } of settle) this.settled.set(id, action.replace("WORK_ACTION_", ""));
    this.onConfirm();
    const deliveries = this.#records.splice(0, credit).map((record) => ({ id: record.offset, record, attempt: 1 }));
    if (deliveries.length > 0) answer({ settled: [], deliveries });
  }
};
