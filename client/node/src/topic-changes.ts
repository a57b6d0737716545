import type { TopicDescription__Output as Topic } from "./generated/lograft/v1/TopicDescription";
import type { Position } from "./records";

/** Finds out what has happened to the topics of a subscription without a group, while it had no stream. */
export class TopicChanges {
  readonly #first = new Map<string, Topic>();

  /** The ids for the broker to check, so that the stream fails if a topic was recreated. */
  firstIds(): Record<string, Buffer> {
    return Object.fromEntries([...this.#first].map(([name, { topicId }]) => [name, topicId]));
  }

  /** Returns the starts of the partitions that the topics lacked at the first call. */
  addedPartitions(topics: Topic[]): Position[] {
    const added: Position[] = [];
    for (const topic of topics) {
      // The stream reports a topic that is missing or forbidden.
      if (topic.failure) continue;
      const first = this.#first.get(topic.name) ?? topic;
      this.#first.set(topic.name, first);
      for (let partition = first.partitions.length; partition < topic.partitions.length; partition++) {
        added.push({ topic: topic.name, partition, offset: 0 });
      }
    }
    return added;
  }
}
