import { type Connection, type Link, logService } from "./connection";
import { brokerTooOld, LograftError } from "./errors";
import type { SubscribeRequest } from "./generated/lograft/v1/SubscribeRequest";
import type { SubscribeResponse__Output as Response } from "./generated/lograft/v1/SubscribeResponse";
import { heartbeatIntervalMs } from "./heartbeats";
import type { Reading } from "./reading";
import type { QueuedStream } from "./stream";

const WAIT_MS = 1_000;
const COMMIT_TIMEOUT_MS = 30_000;
const CLOSE_TIMEOUT_MS = 10_000;

/** One Subscribe call, and the waits for its answers. It owns its link. */
export class SubscribeStream {
  readonly link: Link;
  readonly call: QueuedStream<SubscribeRequest, Response>;
  readonly reading: Reading;
  /** Responses that came while a commit was awaited. */
  readonly #deferred: Response[] = [];
  #hasStarted = false;
  #heartbeats?: NodeJS.Timeout;

  constructor(
    private readonly connection: Connection,
    private readonly options: { hasGroup: boolean },
    readingOf: (send: (request: SubscribeRequest) => void) => Reading,
  ) {
    this.link = connection.open();
    this.call = options.hasGroup
      ? this.link.streamWithHeartbeats(logService.Subscribe)
      : this.link.stream(logService.Subscribe);
    this.reading = readingOf((request) => this.call.send(request));
  }

  /** Sends the first request. Without a group, heartbeats only keep a proxy from ending the stream, so a timer is enough. */
  start(start: SubscribeRequest["start"]): void {
    this.call.send({ start });
    if (this.options.hasGroup) return;
    const beat = () => this.call.send({});
    this.#heartbeats = setInterval(beat, heartbeatIntervalMs(this.connection.sessionTimeoutMs)).unref();
  }

  /** True if the stream is open, and no response waits. */
  get isQuiet(): boolean {
    return this.#deferred.length === 0 && this.call.isQuiet;
  }

  /** The next response that is there. Throws if the stream has ended, or the broker is too old. */
  poll(): Response | undefined {
    const response = this.#deferred.shift() ?? this.call.poll();
    if (!response && this.call.hasEnded) throw new LograftError("UNAVAILABLE", `${this.link.address} ended the stream`);
    if (!response) return undefined;
    this.#hasStarted ||= response.started;
    if (this.#hasStarted) return response;
    if (response.assigned.length > 0 || response.records.length > 0) throw brokerTooOld(this.link.address);
    // The answer to a heartbeat may come before the start.
    return this.poll();
  }

  /** Commits what was handled, and waits for the answers. */
  async commit(): Promise<void> {
    const { call, reading } = this;
    reading.commitFailure = undefined;
    reading.commit();
    const deadline = performance.now() + COMMIT_TIMEOUT_MS;
    while (reading.unansweredCommits > 0) {
      if (performance.now() > deadline || call.hasEnded)
        throw new LograftError("REQUEST_TIMED_OUT", "the commit was not answered");
      await call.changed(WAIT_MS);
      const response = call.poll();
      if (response) {
        // The application still works on a record, so no partition may be released yet.
        this.#deferred.push({ ...response, committed: [] });
        reading.onCommitted(response.committed);
      }
    }
    const failure = reading.commitFailure as LograftError | undefined;
    if (failure) throw failure;
  }

  /** Commits what was handled, and waits until the broker has ended the membership. */
  async leaveGroup(): Promise<void> {
    const { call, reading } = this;
    reading.commit();
    call.finish();
    const deadline = performance.now() + CLOSE_TIMEOUT_MS;
    while (!call.hasEnded) {
      if (performance.now() > deadline) throw new LograftError("REQUEST_TIMED_OUT", "the broker did not answer");
      await call.changed(WAIT_MS);
      reading.onCommitted(call.poll()?.committed ?? []);
    }
  }

  close(): void {
    clearInterval(this.#heartbeats);
    this.call.onFailure = undefined;
    this.link.close();
  }
}
