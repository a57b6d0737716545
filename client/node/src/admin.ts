// Manages topics, groups and queues, by the native services. The connected broker relays to coordinators.

import { hash } from "node:crypto";
import { type Connection, type Link, loadProtos, type Method, metadataService, Retries } from "./connection";
import type { GroupDescription, QueueDescription, TopicDescription } from "./descriptions";
import { brokerTooOld, known, LograftError, ofFailure } from "./errors";
import type { AdminServiceDefinition } from "./generated/lograft/v1/AdminService";
import type { CommandQueueRequest } from "./generated/lograft/v1/CommandQueueRequest";
import type { CreateQueueRequest } from "./generated/lograft/v1/CreateQueueRequest";
import type { GroupServiceDefinition } from "./generated/lograft/v1/GroupService";
import type { QueueServiceDefinition } from "./generated/lograft/v1/QueueService";
import type { TopicDescription__Output } from "./generated/lograft/v1/TopicDescription";
import type { TopicResult__Output } from "./generated/lograft/v1/TopicResult";
import type { Position } from "./records";

const CALL_TIMEOUT_MS = 30_000;
const RETRY_MS = 30_000;
const COMMAND_PARTITIONS_MAX = 10_000;
const OFFSETS_TOPIC = "__consumer_offsets";
const DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
// Those of `lograft queue create`. The brokers' own defaults are those of Kafka's share groups.
const QUEUE_DEFAULTS = {
  "share.auto.offset.reset": "earliest",
  "share.isolation.level": "read_committed",
  "share.delay.enable": "true",
  "share.delivery.count.limit": "10",
  "share.retry.backoff.ms": "1000",
  "share.retry.backoff.max.ms": "300000",
};

/** Ends with a hash if a topic cannot have the queue's name, so that no two queues share it. The Java SDK derives the same. */
export function deadLetterTopic(queue: string): string {
  if (/^[a-zA-Z0-9._-]{0,245}$/.test(queue) && !/_[0-9a-f]{16}$/.test(queue)) return `dlq.${queue}`;
  const legal = queue.replace(/[^a-zA-Z0-9._-]/gu, "_");
  return `dlq.${legal.slice(0, 200)}_${hash("sha256", queue).slice(0, 16)}`;
}

type PartitionState = TopicDescription__Output["partitions"][number];

/** A group's offset in a partition. */
interface Committed {
  topicId: Buffer;
  partition: number;
  offset: number;
  state?: PartitionState;
}

export type Settings = Readonly<Record<string, string | number | boolean>>;

/** The cluster's defaults apply to what you leave out. */
export interface TopicOptions {
  partitions?: number;
  replicas?: number;
  configs?: Settings;
  /** An existing topic stays as it is, and does not fail with TOPIC_ALREADY_EXISTS. */
  ifAbsent?: boolean;
}

/** Manages topics, groups and queues. Each call retries passing failures for 30 seconds. */
export class Admin {
  readonly #connection: Connection;

  /** @internal */
  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** True if the topic was created. */
  async createTopic(name: string, { partitions, replicas, configs, ifAbsent }: TopicOptions = {}): Promise<boolean> {
    if (![partitions ?? 0, replicas ?? 0].every((count) => count === (count | 0))) {
      throw new TypeError("partitions and replicas are whole numbers");
    }
    const topic = { name, partitionCount: partitions, replicationFactor: replicas, configs: asText(configs) };
    return this.#retried(async (link) => {
      // An application that finds its topic needs no right to create it.
      if (ifAbsent && !(await findTopics(link, [name]))[0].failure) return false;
      const [{ failure, warning }] = (
        await link.call(services().admin.CreateTopics, { topics: [topic] }, CALL_TIMEOUT_MS)
      ).results;
      if (warning) this.#connection.warn(warning);
      if (!failure) return true;
      if (ofFailure(failure).code !== "TOPIC_ALREADY_EXISTS") throw ofFailure(failure);
      if (ifAbsent) return false;
      throw new LograftError("TOPIC_ALREADY_EXISTS", `topic '${name}' exists; pass { ifAbsent: true } to accept that`);
    });
  }

  /** Fails with UNKNOWN_TOPIC if there is none. */
  async describeTopic(name: string): Promise<TopicDescription> {
    const [topic] = await this.#retried(async (link) =>
      allGood(await findTopics(link, [name], { includeLogState: true })),
    );
    const partitions = topic.partitions.map(({ partition, leader, replicas, isr, logState }) => ({
      partition,
      leader: leader < 0 ? null : leader,
      replicas,
      isr,
      startOffset: logState?.logStartOffset ?? null,
      endOffset: logState?.highWatermark ?? null,
    }));
    return { name, partitions, configs: topic.configs };
  }

  /** The names of the topics, sorted, without the internal ones. */
  async listTopics(): Promise<string[]> {
    const { topics } = await this.#retried((link) => link.call(metadataService.ListTopics, {}, CALL_TIMEOUT_MS));
    return topics.flatMap(({ name, internal }) => (internal ? [] : [name])).sort();
  }

  /** Deletes a topic with its records. Fails with UNKNOWN_TOPIC if there is none. */
  async deleteTopic(name: string): Promise<void> {
    // With the id, a retry cannot delete a topic that was created since.
    const [{ topicId }] = await this.#retried(async (link) => allGood(await findTopics(link, [name])));
    const request = { names: [name], topicIds: { [name]: topicId } };
    await this.#retried(async (link) => {
      const { results } = await link.call(services().admin.DeleteTopics, request, CALL_TIMEOUT_MS);
      // The topic existed, so an earlier attempt has deleted it.
      allGood(results.filter(({ failure }) => failure?.code !== "ERROR_CODE_UNKNOWN_TOPIC"));
    });
  }

  /** Changes settings of a topic. Null removes a setting, so that the brokers' default applies again. */
  async alterTopic(name: string, configs: Readonly<Record<string, Settings[string] | null>>): Promise<void> {
    const remove = Object.keys(configs).filter((key) => configs[key] === null);
    const set = asText(Object.fromEntries(Object.entries(configs).filter(([, value]) => value !== null)) as Settings);
    await this.#retried(async (link) =>
      this.#check(await link.call(services().admin.AlterTopic, { topic: name, set, remove }, CALL_TIMEOUT_MS)),
    );
  }

  /** Raises the number of a topic's partitions to `total`. Records with a key may go to other partitions afterwards. */
  async addPartitions(name: string, total: number): Promise<void> {
    if (total !== (total | 0)) throw new TypeError("the number of partitions is a whole number");
    const request = { topic: name, partitionCount: total };
    await this.#retried(async (link) =>
      this.#check(await link.call(services().admin.AddPartitions, request, CALL_TIMEOUT_MS)),
    );
  }

  /** The names of the groups, sorted, without the queues. */
  listGroups(): Promise<string[]> {
    return this.#retried(async (link) =>
      (await listGroups(link)).filter(({ kind }) => kind !== "share").map(({ groupId }) => groupId),
    );
  }

  /** Deletes a group without members, and its offsets. */
  async deleteGroup(name: string): Promise<void> {
    await this.#retried(async (link) => {
      const call = await coordinator(link, name);
      allGood((await call(services().groups.DeleteGroups, { groupIds: [name] })).results);
    });
  }

  /** Sets the offsets at which a group without members continues. A missing group is created. */
  async setGroupOffsets(name: string, positions: readonly Position[]): Promise<void> {
    if (
      !positions.every(
        ({ partition, offset }) => partition === (partition | 0) && Number.isSafeInteger(offset) && offset >= 0,
      )
    ) {
      throw new TypeError("partitions and offsets are whole numbers from 0");
    }
    await this.#retried(async (link) => {
      const topics = allGood(await findTopics(link, [...new Set(positions.map(({ topic }) => topic))]));
      const ids = new Map(topics.map((topic) => [topic.name, topic.topicId]));
      const offsets = positions.map(({ topic, partition, offset }) => ({ topicId: ids.get(topic), partition, offset }));
      const call = await coordinator(link, name);
      allGood((await call(services().groups.CommitOffsets, { groupId: name, generationId: -1, offsets })).results);
    });
  }

  /** Fails with UNKNOWN_GROUP if there is none. A group is created by its first member. */
  describeGroup(name: string): Promise<GroupDescription> {
    return this.#retried((link) => describeGroup(link, name));
  }

  /**
   * Creates a queue and its dead-letter topic if the queue is absent, as `lograft queue create` does. False if it exists,
   * and its settings then stay as they are.
   *
   * @param settings such as { "share.order": "key" }
   */
  async createQueue(name: string, topics: string | readonly string[], settings: Settings = {}): Promise<boolean> {
    const names = [topics].flat();
    if (names.length === 0) throw new TypeError("a queue needs at least one topic");
    const defaultSettings = { ...QUEUE_DEFAULTS, [DEAD_LETTER_TOPIC]: deadLetterTopic(name) };
    const isNew = await this.#retried((link) =>
      createQueue(link, name, { topics: names, settings: asText(settings), defaultSettings }),
    );
    await this.#retried(async (link) => {
      // This fixes the first offsets. A queue without topics is one whose creation broke off.
      const { topics: started, metadataIndex } = await findQueue(link, name);
      if (!isNew && started.length > 0) return;
      allGood(
        await command(link, { queue: name, kind: "KIND_START", metadataIndex }, allGood(await findTopics(link, names))),
      );
    });
    return isNew;
  }

  /** Fails with UNKNOWN_GROUP if there is none. */
  describeQueue(name: string): Promise<QueueDescription> {
    return this.#retried(async (link) => {
      const { topics, settings, members, metadataIndex } = await findQueue(link, name);
      const reports = await command(
        link,
        { queue: name, kind: "KIND_DESCRIBE", metadataIndex },
        await findTopics(link, topics),
      );
      return {
        name,
        topics,
        settings,
        workers: members.map(({ id, clientId, host }) => ({ id, clientId, host, partitions: [] })),
        partitions: reports.map(({ topic, partition, ready, leased, waiting, delayed, behind, dead, failure }) => {
          return {
            topic,
            partition,
            ready,
            leased,
            waiting,
            delayed,
            behind,
            dead,
            failure: failure && ofFailure(failure).message,
          };
        }),
      };
    });
  }

  /** The names of the queues, sorted. */
  listQueues(): Promise<string[]> {
    return this.#retried(async (link) =>
      (await listGroups(link)).filter(({ kind }) => kind === "share").map(({ groupId }) => groupId),
    );
  }

  /** Deletes a queue without workers. Its topics and its dead-letter topic stay. */
  async deleteQueue(name: string): Promise<void> {
    await this.#retried(async (link) =>
      (await coordinator(link, name))(services().queues.DeleteQueue, { queue: name }),
    );
  }

  #check({ result }: { result: TopicResult__Output | null }): void {
    if (result?.warning) this.#connection.warn(result.warning);
    if (result?.failure) throw ofFailure(result.failure);
  }

  #retried<Result>(calls: (link: Link) => Promise<Result>): Promise<Result> {
    return retried(this.#connection, calls);
  }
}

/**
 * Makes the calls, and repeats them after passing failures.
 * @internal
 */
export async function retried<Result>(connection: Connection, calls: (link: Link) => Promise<Result>): Promise<Result> {
  const retries = new Retries(connection.warn);
  const deadline = performance.now() + RETRY_MS;
  for (;;) {
    const link = connection.open();
    try {
      return await calls(link);
    } catch (error) {
      const failure = known(error);
      if (!retries.allows(failure) || performance.now() >= deadline) throw error;
      if (["UNAVAILABLE", "REQUEST_TIMED_OUT", "CONTROLLER_UNAVAILABLE"].includes(failure.code)) connection.avoid(link);
      await retries.pause("an administration call", failure);
    } finally {
      link.close();
    }
  }
}

/**
 * 0 if there is none. Fails with BUSY while a transaction is about to change it.
 * @internal
 */
export async function committedOffset(link: Link, groupId: string, topic: string, partition: number): Promise<number> {
  const [{ topicId }] = allGood(await findTopics(link, [topic]));
  const request = { groupId, neededTopicIds: [topicId], stablePartitions: [{ topicId, partitions: [partition] }] };
  const { offsets } = await (await coordinator(link, groupId))(services().groups.FetchOffsets, request);
  return offsets.find((at) => at.topicId.equals(topicId) && at.partition === partition)?.offset ?? 0;
}

let loaded: ReturnType<typeof loadProtos> | undefined;

/** Most programs never need these files, so they are read at the first call. */
function services() {
  loaded ??= loadProtos("admin", "group", "queue");
  return {
    admin: loaded["lograft.v1.AdminService"] as unknown as AdminServiceDefinition,
    groups: loaded["lograft.v1.GroupService"] as unknown as GroupServiceDefinition,
    queues: loaded["lograft.v1.QueueService"] as unknown as QueueServiceDefinition,
  };
}

/** Returns the means to call the broker that has a group or a queue. */
async function coordinator(link: Link, groupId: string) {
  const found = await link.call(services().groups.FindCoordinator, { groupId }, CALL_TIMEOUT_MS);
  return relayedTo(link, found.coordinator?.brokerId);
}

function relayedTo(link: Link, brokerId: number | undefined) {
  return <Request, Response>(method: Method<Request, Response>, request: Request) =>
    link.call({ ...method, path: `/relay.${brokerId}.${method.path.slice(1)}` }, request, CALL_TIMEOUT_MS);
}

/** Asks each live broker for the groups and queues that it coordinates, and sorts them by name. */
async function listGroups(link: Link) {
  const { brokers } = await link.call(metadataService.DescribeCluster, {}, CALL_TIMEOUT_MS);
  const live = brokers.filter(({ fenced, controllerOnly }) => !fenced && !controllerOnly);
  const [offsetsTopic] = await findTopics(link, [OFFSETS_TOPIC]);
  const answers = await Promise.all(
    live.map(({ endpoint }) => relayedTo(link, endpoint?.brokerId)(services().groups.ListGroups, {})),
  );
  const groups = new Map(answers.flatMap((answer) => answer.groups).map((group) => [group.groupId, group]));
  const covered = new Set(answers.flatMap(({ leaderEpochs }) => Object.keys(leaderEpochs)));
  if (covered.size < offsetsTopic.partitions.length) {
    throw new LograftError(
      "COORDINATOR_NOT_AVAILABLE",
      "some groups have no coordinator, so the list would be incomplete",
    );
  }
  return [...groups.values()].sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
}

function asText(settings: Settings = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, String(value)]));
}

function allGood<Item extends { failure: Parameters<typeof ofFailure>[0] | null }>(items: Item[]): Item[] {
  for (const { failure } of items) if (failure) throw ofFailure(failure);
  return items;
}

export async function findTopics(
  link: Link,
  names: string[],
  options: { includeLogState?: boolean } = {},
): Promise<TopicDescription__Output[]> {
  // Without a name, the broker would describe all topics.
  return names.length === 0
    ? []
    : (await link.call(metadataService.DescribeTopics, { names, ...options }, CALL_TIMEOUT_MS)).topics;
}

async function describeGroup(link: Link, name: string): Promise<GroupDescription> {
  const call = await coordinator(link, name);
  const [group] = allGood((await call(services().groups.DescribeGroups, { groupIds: [name] })).groups);
  const { offsets } = await call(services().groups.FetchOffsets, { groupId: name });
  const listed = await link.call(metadataService.ListTopics, {}, CALL_TIMEOUT_MS);
  const names = new Map(listed.topics.map((topic) => [topic.topicId.toString("hex"), topic.name]));
  // Partitions of deleted topics are left out.
  const named = <At extends { topicId: Buffer; partition: number }>(places: At[]) =>
    places
      .map((at) => ({ ...at, topic: names.get(at.topicId.toString("hex")) ?? "" }))
      .filter(({ topic }) => topic)
      .sort((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
  const committed = named(offsets);
  const read = await findTopics(link, [...new Set(committed.map(({ topic }) => topic))], { includeLogState: true });
  const states = new Map(read.flatMap((topic) => topic.partitions.map((at) => [`${topic.name} ${at.partition}`, at])));
  const lags = await lagsOf(
    link,
    committed.map((at) => ({ ...at, state: states.get(`${at.topic} ${at.partition}`) })),
  );
  return {
    name,
    state: group.state,
    members: group.members.map(({ memberId, clientId, clientHost, owned }) => ({
      id: memberId,
      clientId,
      host: clientHost,
      partitions: named(owned).map(({ topic, partition }) => ({ topic, partition })),
    })),
    offsets: committed.map(({ topic, partition, offset }, i) => ({
      topic,
      partition,
      committed: offset,
      lag: lags[i],
    })),
  };
}

/** Counts as `lograft group describe` does: from the next record, so the markers of transactions before it are no lag. */
async function lagsOf(link: Link, places: Committed[]): Promise<Array<number | null>> {
  const behind = places.filter(({ offset, state }) => state?.logState && offset < endOf(state.logState));
  const next = new Map<Committed, number>();
  const ask = async (leader: number | undefined) => {
    const led = behind.filter(({ state }) => state?.leader === leader);
    const queries = led.map(({ topicId, partition, offset }) => ({
      topicId,
      partition,
      currentLeaderEpoch: -1,
      ageOfOffset: offset,
    }));
    try {
      const { answers } = await relayedTo(link, leader)(metadataService.ListOffsets, { queries });
      for (const [i, { failure, offset }] of answers.entries()) if (!failure) next.set(led[i], offset);
    } catch (error) {
      // The lag then counts from the committed offset, and may include markers.
      known(error);
    }
  };
  await Promise.all([...new Set(behind.map(({ state }) => state?.leader))].map(ask));
  return places.map((place) => {
    const { offset, state } = place;
    return state?.logState
      ? countBetween(Math.max(offset, next.get(place) ?? 0), endOf(state.logState), state.offsetGaps)
      : null;
  });
}

/** The records of an open transaction cannot be read yet, and neither can those behind it. */
function endOf({ lastStableOffset, highWatermark }: NonNullable<PartitionState["logState"]>): number {
  return lastStableOffset ?? highWatermark;
}

async function createQueue(link: Link, queue: string, request: CreateQueueRequest): Promise<boolean> {
  const call = await coordinator(link, queue);
  const checked = await call(services().queues.CreateQueue, { ...request, queue, validateOnly: true });
  if (checked.existed) return false;
  allGood(await findTopics(link, request.topics ?? []));
  if (!checked.preparesDeadLetterTopic) throw brokerTooOld(link.address);
  return !(await call(services().queues.CreateQueue, { ...request, queue })).existed;
}

async function findQueue(link: Link, queue: string) {
  return (await coordinator(link, queue))(services().queues.DescribeQueue, { queue });
}

async function command(link: Link, request: CommandQueueRequest, topics: TopicDescription__Output[]) {
  const places = topics.flatMap(({ name, topicId, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, topicId, partition })),
  );
  const all = [];
  for (let start = 0; start < places.length; start += COMMAND_PARTITIONS_MAX) {
    const partitions = places.slice(start, start + COMMAND_PARTITIONS_MAX);
    const { reports } = await link.call(services().queues.CommandQueue, { ...request, partitions }, CALL_TIMEOUT_MS);
    all.push(...reports.map((report, i) => ({ ...report, ...partitions[i] })));
  }
  return all;
}

/** Leaves out the offsets that a restore or a failover has skipped. The bounds are the start and the end of each gap. */
function countBetween(from: number, end: number, gapBounds: number[]): number {
  const clamped = gapBounds.map((bound) => Math.min(Math.max(bound, from), end));
  return clamped.reduce((count, bound, index) => count + (index % 2 === 0 ? bound : -bound), Math.max(0, end - from));
}
