// What the administration calls return.

/** The offsets are null if the leader did not answer. */
export interface PartitionDescription {
  partition: number;
  leader: number | null;
  replicas: number[];
  isr: number[];
  startOffset: number | null;
  /** The high watermark. */
  endOffset: number | null;
}

export interface TopicDescription {
  name: string;
  partitions: PartitionDescription[];
  /** Those that differ from the brokers' defaults. */
  configs: Record<string, string>;
}

/** A member of a group, or a worker of a queue. */
export interface Member {
  id: string;
  clientId: string;
  host: string;
  /** Empty for workers, and in groups with Kafka's classic protocol. */
  partitions: Array<{ topic: string; partition: number }>;
}

export interface GroupOffset {
  topic: string;
  partition: number;
  committed: number;
  /** In records. Null if the leader did not answer. */
  lag: number | null;
}

export interface GroupDescription {
  name: string;
  /** Such as "Empty" or "Stable". */
  state: string;
  members: Member[];
  offsets: GroupOffset[];
}

/** How many records of a partition are in each state. */
export interface QueuePartition {
  topic: string;
  partition: number;
  ready: number;
  leased: number;
  /** They pause before a retry. */
  waiting: number;
  delayed: number;
  /** They wait for an earlier record of their key. */
  behind: number;
  dead: number;
  /** Why the partition could not be asked. Its counts are 0 then. */
  failure: string | null;
}

export interface QueueDescription {
  name: string;
  topics: string[];
  settings: Record<string, string>;
  workers: Member[];
  partitions: QueuePartition[];
}
