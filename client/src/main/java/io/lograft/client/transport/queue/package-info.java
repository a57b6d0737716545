/**
 * The network shell of a queue worker, around {@code client.core.queue}: a stream to each leader, the decoding of
 * leased records, and heartbeats. {@link io.lograft.client.transport.queue.QueueWorkerRuntime} is the entry class. The
 * application's threads and the client loop share the core under one lock, so that a record needs no thread switch. May
 * use the core, {@code client.transport}, the generated messages, the wire mapping and gRPC.
 */
package io.lograft.client.transport.queue;
