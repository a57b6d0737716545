/**
 * The shell around {@code client.core.queue}: a stream to each leader, the decoding of leased records, and a worker's
 * heartbeats. {@link io.lograft.client.transport.queue.WorkerRuntime} is the entry. The application's threads and the
 * client's loop share the core under one lock, so that a record costs no change of thread. May use the core, {@code
 * client.transport}, the generated messages, the wire mapping and gRPC.
 */
package io.lograft.client.transport.queue;
