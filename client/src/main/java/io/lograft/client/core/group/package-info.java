/**
 * The SDK's pure logic for consumer group members. {@link io.lograft.client.core.group.GroupMemberDriver} is the
 * entry class. It reaches the clock, the network and the application through a
 * {@link io.lograft.client.core.group.GroupMemberPort}.
 *
 * <p>{@link io.lograft.client.core.group.ConsumerGroupMembership} implements the protocol in which the
 * coordinator assigns, and {@link io.lograft.client.core.group.ClassicMembership} the classic one.
 * {@link io.lograft.client.core.group.OffsetCommitQueue} orders offset commits.
 *
 * <p>Each object belongs to one thread at a time. May use {@code client.core}, {@code client.assign} and the model.
 */
package io.lograft.client.core.group;
