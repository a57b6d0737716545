/**
 * Decides what would be lost or locked out if a mirror's topics were promoted or failed over now. Each class compares
 * one subject of the source with this cluster, and returns {@link io.lograft.client.MirrorFinding}s,
 * each with its cure.
 *
 * <p>All classes are pure. {@code MirrorCheck} in the package {@code runtime} reads the source for them.
 */
package io.lograft.broker.mirror.check;
