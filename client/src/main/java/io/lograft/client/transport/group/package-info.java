/**
 * The SDK's network shell around {@code client.core.group}. It finds the coordinator of a group or a transactional id,
 * and sends requests to it. Runs on the client loop; the application's thread takes each
 * {@link io.lograft.client.core.group.ConsumerAssignmentChange} from a queue. May use the core,
 * {@code client.transport}, the generated messages, the wire mapping and gRPC.
 */
package io.lograft.client.transport.group;
