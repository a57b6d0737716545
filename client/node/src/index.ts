/** A client for Lograft, a replicated commit log. Start with {@link connect}. */

export { Admin, type Settings, type TopicOptions } from "./admin";
export { Cluster, type ConnectOptions, connect } from "./cluster";
export type { GroupDescription, GroupOffset, Member, PartitionDescription, QueueDescription, QueuePartition, TopicDescription } from "./descriptions";
export { LograftError } from "./errors";
export type { Data, LogRecord, Message, Position, Published } from "./records";
export type { Security } from "./security";
export { type SubscribeOptions, Subscription } from "./subscription";
export { type Delivery, type Handler, Reject, Retry, Worker } from "./worker";
