/**
 * Runs the mirrors of a broker. {@link io.lograft.broker.mirror.runtime.MirrorRuntime} is the entry.
 *
 * <p>For each mirror, every broker has a thread that copies the partitions that it leads ({@code MirrorFetcher}). One
 * broker has a second thread for new topics and the groups' offsets ({@code MirrorMetadataSyncer}). Each promotion or
 * failover has a third ({@code MirrorChangeOverService}). All three are a {@code MirrorLoop}, which never blocks, so the
 * simulator runs them too. The last two run their procedure as a task ({@code MirrorTaskLoop}).
 * {@code CreateMirrorHandler} and {@code MirrorPartitionVerifier} block the thread of their request.
 * Each has connections of its own to the source. The decisions are in package {@code mirror}.
 */
package io.lograft.broker.mirror.runtime;
