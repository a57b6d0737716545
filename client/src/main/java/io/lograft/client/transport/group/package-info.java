/**
 * The shell around {@code client.core.group}: finds the coordinator of a group or a transactional id, and carries
 * calls to it. Runs on the client's loop; the application's thread takes {@link
 * io.lograft.client.core.group.GroupStep}s from a queue. May use the core, {@code client.transport}, the generated
 * messages, the wire mapping and gRPC.
 */
package io.lograft.client.transport.group;
