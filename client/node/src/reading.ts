import { Assignment, type Seek } from "./assignment";
import type { GrowingCredit } from "./credit";
import { Delivery } from "./delivery";
import { type LograftError, ofFailure } from "./errors";
import type { SubscribeRequest } from "./generated/lograft/v1/SubscribeRequest";
import type { SubscribeResponse__Output as Response } from "./generated/lograft/v1/SubscribeResponse";
import { type LogRecord, nameOf, type Position, type TopicPartition } from "./records";

/** Another member has the partition now, and gets its uncommitted records again. */
export const FENCED = ["ILLEGAL_GENERATION", "UNKNOWN_MEMBER"];
export const MISSING = ["UNKNOWN_TOPIC", "UNKNOWN_PARTITION"];
// The group takes the partitions of a deleted topic away too, and the stream goes on with the others.
const TAKEN_AWAY = [...FENCED, ...MISSING];
// A batch may become a transaction, whose size is limited.
const JOINED_BYTES_MAX = 1 << 20;
// Each commit is a replicated write, and a fast reader handles hundreds of responses in a second.
const COMMIT_PAUSE_MS = 100;

/** The last of the positions for each partition. */
export function lastOfEach(positions: Iterable<Position>): Position[] {
  return [...new Map([...positions].map((position) => [nameOf(position), position])).values()];
}

export function after({ topic, partition, offset }: Position): Position {
  return { topic, partition, offset: offset + 1 };
}

/**
 * The state of one Subscribe stream, without a socket. It buffers records, gives credit back, commits what was handled,
 * and releases revoked partitions.
 */
export class Reading {
  /** The offset after the last handled record, for each assigned partition where it is known. */
  readonly positions = new Map<string, Position>();
  unansweredCommits = 0;
  commitFailure?: LograftError;
  /** That of the records that were taken last. */
  membership = "";
  readonly #deliveries: Delivery[] = [];
  readonly #uncommitted = new Map<string, Position>();
  /** The number of unanswered seeks of each partition. Its records are out of date until the last answer. */
  readonly #seeking = new Map<string, number>();
  /** Until the stream has partitions, seeks and pauses are only noted in the assignment. */
  #hasPartitions = false;
  #isEndReported = false;
  #commitDue = -Infinity;

  constructor(
    private readonly send: (request: SubscribeRequest) => void,
    private readonly hasGroup: boolean,
    private readonly warn: (message: string) => void,
    private readonly credit?: GrowingCredit,
    private readonly assignment = new Assignment(),
  ) {}

  /** True once the broker has reported the end, and all records before it are taken. */
  get isAtEnd(): boolean {
    return this.#isEndReported && this.#seeking.size === 0 && this.#deliveries.length === 0;
  }

  /** Returns the partitions that are new to the application. The caller passes on revoked and lost ones after its callbacks. */
  onResponse(response: Response): TopicPartition[] {
    const { records, packedRecords, assigned, revoked, lost, committed, warning, sought, atEnd } = response;
    if (records.length > 0 || packedRecords) {
      const delivery = new Delivery(response);
      if (this.#seeking.size > 0) delivery.drop((record) => this.#seeking.has(nameOf(record)));
      this.#deliveries.push(delivery);
      this.#rewindPaused();
    }
    const added = assigned.length > 0 ? this.#onAssigned(assigned) : [];
    this.onCommitted(committed);
    if (warning) this.warn(warning);
    for (const result of sought) this.#onSought(result);
    // The dropped records of these partitions still have to be handled, perhaps by this member.
    if (revoked.length > 0 || lost.length > 0) this.#isEndReported = false;
    this.#isEndReported ||= atEnd;
    return added;
  }

  #onAssigned(assigned: Response["assigned"]): TopicPartition[] {
    const { paused, seeks } = this.assignment;
    this.#hasPartitions = true;
    this.#isEndReported = false;
    for (const position of assigned) {
      if (position.offset >= 0) this.positions.set(nameOf(position), position);
    }
    const added = this.assignment.add(assigned);
    // An assignment ends a pause. But a pause that was sent before may have reached the broker only after it.
    this.resume(added);
    // Without a group, the requests of the previous stream still apply.
    const unsent = assigned.map(nameOf).filter((name) => !this.#seeking.has(name));
    this.pause(assigned.filter((each) => paused.has(nameOf(each))));
    this.seek(unsent.flatMap((name) => seeks.get(name) ?? []));
    return added;
  }

  #onSought({ failure, ...position }: Response["sought"][number]): void {
    const name = nameOf(position);
    const unanswered = (this.#seeking.get(name) ?? 1) - 1;
    this.#isEndReported = false;
    if (unanswered > 0) return void this.#seeking.set(name, unanswered);
    this.#seeking.delete(name);
    this.assignment.seeks.delete(name);
    if (failure) this.warn(`the seek in ${name} failed: ${ofFailure(failure).message}`);
    else this.positions.set(name, position);
  }

  /** Commits and gives up revoked partitions. Must not be called while the application handles a record. */
  release(partitions: TopicPartition[]): void {
    this.commit();
    this.#forget(partitions);
    this.send({ release: { partitions } });
  }

  /** Returns those of the partitions that were not released before. */
  lose(partitions: TopicPartition[]): TopicPartition[] {
    this.warn(`${partitions.length} partitions were lost; their uncommitted records are delivered again`);
    return this.#forget(partitions);
  }

  seek(targets: Seek[]): void {
    for (const target of targets) this.assignment.seeks.set(nameOf(target), target);
    if (targets.length === 0 || !this.#hasPartitions) return;
    for (const name of targets.map(nameOf)) this.#seeking.set(name, (this.#seeking.get(name) ?? 0) + 1);
    this.#dropRecords(targets);
    this.send({ seek: { targets } });
  }

  pause(partitions: TopicPartition[]): void {
    for (const each of partitions) this.assignment.paused.add(nameOf(each));
    if (partitions.length === 0 || !this.#hasPartitions) return;
    this.send({ pause: { partitions } });
    this.#rewindPaused();
  }

  resume(partitions: readonly TopicPartition[]): void {
    const resumed = partitions.filter((each) => this.assignment.paused.delete(nameOf(each)));
    if (resumed.length > 0 && this.#hasPartitions) this.send({ resume: { partitions: resumed } });
  }

  /** Buffered records of paused partitions would keep the credit from the others, so they are fetched again later. */
  #rewindPaused(): void {
    const { paused } = this.assignment;
    if (paused.size === 0) return;
    const buffered = this.#deliveries.flatMap((each) =>
      each.remaining().filter((record) => paused.has(nameOf(record))),
    );
    this.seek(lastOfEach(buffered.reverse()).map(({ topic, partition, offset }) => ({ topic, partition, offset })));
  }

  /** Tells the broker that the application is not stuck. */
  showProgress(): void {
    if (this.#uncommitted.size > 0) this.commit();
    else if (this.hasGroup && this.#deliveries.length > 0) this.send({ creditBytes: 0 });
  }

  onCommitted(results: Response["committed"]): void {
    for (const { failure, ...position } of results) {
      this.unansweredCommits--;
      if (!failure) continue;
      const error = ofFailure(failure);
      this.commitFailure = error;
      if (!error.retriable && !TAKEN_AWAY.includes(error.code)) throw error;
      const name = nameOf(position);
      this.warn(`offset ${position.offset} of ${name} was not committed: ${error.message}`);
      if (error.retriable && this.positions.get(name)?.offset === position.offset)
        this.#uncommitted.set(name, position);
    }
  }

  /**
   * Up to `count` records. The records taken before count as handled or dropped.
   *
   * Small responses are joined. Otherwise a reader that pays for each batch would never catch up with a steady writer.
   */
  take(count: number, now: number): LogRecord[] {
    while (this.#deliveries[0]?.isEmpty) {
      if (now >= this.#commitDue) {
        this.#commitDue = now + COMMIT_PAUSE_MS;
        this.commit();
      }
      const [{ credit: used }] = this.#deliveries.splice(0, 1);
      this.send({ creditBytes: this.credit?.refill(used, now, this.#deliveries.length === 0) ?? used });
    }
    if (this.#deliveries.length === 0) return [];
    this.membership = this.#deliveries[0].membership;
    const taken: LogRecord[] = [];
    let size = 0;
    for (const delivery of this.#deliveries) {
      const { credit, membership } = delivery;
      size += credit;
      if (taken.length > 0 && (taken.length >= count || size > JOINED_BYTES_MAX || membership !== this.membership))
        break;
      delivery.takeInto(taken, count);
    }
    return taken;
  }

  /** Notes that the records below the position are handled. */
  advance(position: Position): void {
    this.moveTo(position);
    this.confirm(position);
  }

  /** Notes where reading continues. The records below the position may still wait for their handlers' sends. */
  moveTo(position: Position): void {
    this.positions.set(nameOf(position), position);
  }

  /** Lets the next commit include the records below the position. */
  confirm(position: Position): void {
    if (this.hasGroup) this.#uncommitted.set(nameOf(position), position);
  }

  commit(): void {
    if (this.#uncommitted.size === 0) return;
    this.send({ commit: { positions: [...this.#uncommitted.values()] } });
    this.unansweredCommits += this.#uncommitted.size;
    this.#uncommitted.clear();
  }

  #forget(partitions: TopicPartition[]): TopicPartition[] {
    this.#dropRecords(partitions);
    for (const name of partitions.map(nameOf)) {
      this.positions.delete(name);
      this.#uncommitted.delete(name);
    }
    return this.assignment.remove(partitions);
  }

  #dropRecords(partitions: TopicPartition[]): void {
    const names = new Set(partitions.map(nameOf));
    for (const delivery of this.#deliveries) delivery.drop((record) => names.has(nameOf(record)));
  }
}
