/**
 * Consumer groups with server-side assignment, as in KIP-848. The entry class is
 * {@link io.lograft.broker.group.consumer.ConsumerGroup}.
 *
 * <p>Current assignments are persisted. Target assignments are recomputed. A member converges on its target in steps:
 * it first revokes the partitions that go to others, and it gets a partition only when no other member holds it.
 * Unaffected members are not notified.
 *
 * <p>The group epoch rises with every change of members, subscriptions or topics, and whenever it must exceed a
 * member's epoch. A member's epoch is the group epoch at which it last gained partitions or finished revoking, so every
 * new partition comes with a higher epoch. A heartbeat with the current epoch was therefore sent after the member
 * learned of all its partitions, and can be trusted when it omits one. A heartbeat with an older epoch changes nothing,
 * nor does a commit with an epoch from before the member got the partition.
 *
 * <p>During a protocol migration the group also has classic members, which
 * {@link io.lograft.broker.group.consumer.ClassicMemberHandler} serves. They have assignments and epochs like all
 * others.
 *
 * <p>Pure. Uses the group package, its assignors, the model, and RE2 for patterns. Owned by: the shard's loop.
 */
package io.lograft.broker.group.consumer;
