import type { _lograft_v1_SubscribeRequest_SeekTarget as SeekTarget } from "./generated/lograft/v1/SubscribeRequest";
import { nameOf, type TopicPartition } from "./records";

export type Seek = SeekTarget & TopicPartition;

/**
 * The partitions of a subscription, and what the application has asked for in them. Without a group it outlives the
 * streams. With a group, each stream is a new member and has its own.
 */
export class Assignment {
  readonly #partitions = new Map<string, TopicPartition>();
  /** A partition stays here when it is taken away, until it is assigned again. */
  readonly paused = new Set<string>();
  /** The newest seek of each partition, until the broker has answered it. */
  readonly seeks = new Map<string, Seek>();

  list(): TopicPartition[] {
    return [...this.#partitions.values()]
      .map(bare)
      .sort((a, b) => (a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1));
  }

  /** Returns those that are new. */
  add(partitions: readonly TopicPartition[]): TopicPartition[] {
    const added = partitions.filter((each) => !this.#partitions.has(nameOf(each)));
    for (const each of added) this.#partitions.set(nameOf(each), each);
    return added.map(bare);
  }

  /** Returns those that were assigned. */
  remove(partitions: readonly TopicPartition[]): TopicPartition[] {
    return partitions.filter((each) => this.#partitions.delete(nameOf(each))).map(bare);
  }

  /** Returns the partitions, or throws if one of them is not assigned. */
  require(partitions: readonly TopicPartition[]): TopicPartition[] {
    const missing = partitions.find((each) => !this.#partitions.has(nameOf(each)));
    if (missing)
      throw new Error(
        `${nameOf(missing)} is not assigned to this subscription; see assignment() and the option onAssign`,
      );
    return partitions.map(bare);
  }
}

function bare({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}
