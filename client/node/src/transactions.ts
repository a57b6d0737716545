// The call Transact, and when it is repeated.

import { committedOffset } from "./admin";
import { type Connection, type Link, logService, Retries } from "./connection";
import { known, LograftError } from "./errors";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import type { TransactRequest } from "./generated/lograft/v1/TransactRequest";
import type { TransactResponse__Output } from "./generated/lograft/v1/TransactResponse";
import { IdleLinks } from "./idle-links";
import { type Message, type Published, toWire } from "./records";
import { TokenFailure } from "./security";
import { endedBy, tracerOf } from "./tracing";

const TIMEOUT_MS = 90_000;
const OPEN_OUTCOMES = ["OUTCOME_UNKNOWN", "UNAVAILABLE", "REQUEST_TIMED_OUT"];

export function transact(
  link: Link,
  request: TransactRequest,
  timeoutMs = TIMEOUT_MS,
): Promise<TransactResponse__Output> {
  return link.call(logService.Transact, request, Math.min(timeoutMs, TIMEOUT_MS));
}

/**
 * Transactions that read nothing. With a group, each commits a number above those before it. A broker takes a call
 * whose commit the group has reached for a repeat, so the call can be repeated even if its outcome is unknown.
 */
export class Transactions {
  /** The last number of each group. A call that has failed may still commit it, so it is never used again. */
  readonly #numbers = new Map<string, number>();
  readonly #links: IdleLinks;

  constructor(
    private readonly connection: Connection,
    private readonly timeoutMs: number,
  ) {
    this.#links = new IdleLinks(connection);
  }

  /** Closes the idle connections. Running transactions continue. */
  close(): void {
    this.#links.close();
  }

  async write(transactionalId: string, messages: Iterable<Message>, group?: string): Promise<Published[]> {
    const records = [...messages].map(toWire);
    const tracer = tracerOf(this.connection);
    if (!tracer) return this.#write(transactionalId, records, group);
    const sends = records.map((record) => tracer.startSend(record));
    return endedBy(sends, this.#write(transactionalId, records, group), (places) => places);
  }

  async #write(transactionalId: string, records: PublishOneRequest[], group?: string): Promise<Published[]> {
    const retries = new Retries(this.connection.warn);
    const deadline = performance.now() + this.timeoutMs;
    // The last attempt still gets a second.
    const leftMs = () => Math.max(1000, Math.ceil(deadline - performance.now()));
    let request: TransactRequest = { transactionalId, records };
    let mayBeWritten = false;
    for (;;) {
      const { link, isTrusted } = this.#links.take();
      let isSent = false;
      let failure: LograftError;
      try {
        if (!isTrusted) await link.probe(leftMs());
        if (group && records.length > 0 && !mayBeWritten) {
          const topic = records[0].topic ?? "";
          const offset = Math.max(await committedOffset(link, group, topic, 0), this.#numbers.get(group) ?? 0) + 1;
          this.#numbers.set(group, offset);
          request = { ...request, group, commits: [{ topic, partition: 0, offset }] };
        }
        isSent = true;
        const { duplicate, records: places } = await transact(link, request, leftMs());
        if (duplicate && !mayBeWritten)
          throw new LograftError("TRANSACTION_ABORTED", `another transaction was counted in group '${group}'`);
        const published = records.map(({ topic = "", partition = -1 }, i) =>
          duplicate
            ? { topic, partition, offset: null }
            : { topic, partition: places[i].partition, offset: places[i].offset },
        );
        this.#links.keep(link);
        return published;
      } catch (error) {
        link.close();
        failure = known(error);
      }
      if (failure.retriable) this.connection.avoid(link);
      mayBeWritten ||= isSent && !(failure instanceof TokenFailure) && OPEN_OUTCOMES.includes(failure.code);
      const mayPass = retries.allows(failure) || failure.code === "TRANSACTION_ABORTED";
      if (!mayPass || (mayBeWritten && !group) || performance.now() >= deadline) {
        throw mayBeWritten && failure.code !== "OUTCOME_UNKNOWN"
          ? new LograftError("OUTCOME_UNKNOWN", failure.message)
          : failure;
      }
      await retries.pause("the transaction", failure);
    }
  }
}
