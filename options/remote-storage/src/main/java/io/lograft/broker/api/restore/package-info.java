/**
 * Serves the calls that restore topics and clusters: {@link io.lograft.broker.api.restore.RestoreServiceApi}.
 *
 * <p>Threading: a restore blocks, so it leaves the network thread.
 *
 * <p>Translates, and leaves the decisions to package {@code remote.restore}.
 */
package io.lograft.broker.api.restore;
