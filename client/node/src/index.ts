/** A client for Lograft, a replicated commit log. Start with {@link connect}. */

export { Admin, type Settings, type TopicOptions } from "./admin";
export { Cluster, type ConnectOptions, connect } from "./cluster";
export type {
  GroupDescription,
  GroupOffset,
  Member,
  PartitionDescription,
  QueueDescription,
  QueuePartition,
  TopicDescription,
} from "./descriptions";
export { LograftError } from "./errors";
export { NamedProducer, type SequencedMessage } from "./named-producer";
export type { Data, LogRecord, Message, Position, Published, TopicPartition } from "./records";
export type { Security } from "./security";
export type { SequencedPublished } from "./sequenced-outbox";
export type { RebalanceCallback, SubscribeOptions } from "./subscribe-options";
export { Subscription } from "./subscription";
export { DEFAULT_TIMEOUTS } from "./timeouts";
export { type Delivery, type Handler, Reject, Retry, Worker } from "./worker";
