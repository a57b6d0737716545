/**
 * Runs the mirrors of a broker. {@link io.lograft.broker.mirror.runtime.MirrorRuntime} is the entry.
 *
 * <p>For each mirror, every broker has a thread that copies the partitions that it leads ({@code MirrorFetcher}). One
 * broker has a second thread for new topics and the groups' offsets ({@code MirrorUpkeep}). An operator's request
 * ({@code MirrorCreation}, {@code ChangeOver}, {@code Verification}) blocks the thread that it is given, and has
 * connections of its own to the source. The decisions are in package {@code mirror}.
 */
package io.lograft.broker.mirror.runtime;
