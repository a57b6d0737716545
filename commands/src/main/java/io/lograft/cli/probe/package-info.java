/**
 * {@code cluster health --probe}: writes and reads a record through each listener of each broker, for each leader. Start
 * at {@link io.lograft.cli.probe.ProbeOptions}.
 *
 * <p>The SDK's {@link io.lograft.client.ClusterProbe} provides the temporary topic and the routes over gRPC. The route
 * over Kafka's protocol is in the package {@code kafka}, which alone uses Kafka's library. Each route runs on a thread of
 * its own, so that one that hangs delays no other.
 */
package io.lograft.cli.probe;
