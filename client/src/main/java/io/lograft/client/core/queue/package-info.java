/**
 * The decisions of a queue's worker: how much credit it gives to which leader, which record may begin, and when
 * settlements and renewals are sent. {@link io.lograft.client.core.queue.WorkerCore} is the entry. Pure: time is an
 * argument, and the shell in {@code client.transport.queue} lets one thread in at a time.
 */
package io.lograft.client.core.queue;
