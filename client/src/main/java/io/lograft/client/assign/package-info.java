/**
 * Client-side partition assignment for the classic group protocol: {@link io.lograft.client.assign.Assignor} with its
 * three implementations, and {@link io.lograft.client.assign.ConsumerProtocol}, which encodes subscriptions and
 * assignments. Names, results and encodings match Kafka's Java client, so that both clients can share a group.
 *
 * <p>Pure: no threads, clocks or network; the same input gives the same result in every process. Public API. May use
 * the model only.
 */
package io.lograft.client.assign;
