/**
 * The broker's side of its session with the controller. {@link io.lograft.broker.cluster.BrokerSession} maintains the
 * stream and receives the metadata image. {@link io.lograft.broker.cluster.ReplicaMetadataApplier} applies the image
 * to the local replicas, and {@link io.lograft.broker.cluster.IsrProposalSender} sends their proposals to the
 * controller.
 *
 * <p>All state belongs to the metadata loop; network callbacks only post tasks to it. Listeners are called on that loop
 * and must not block. The image is immutable and may be read by any thread.
 */
package io.lograft.broker.cluster;
