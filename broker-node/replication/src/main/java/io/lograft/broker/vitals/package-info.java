/**
 * Measures a broker's own disks, loops and links for its heartbeats. The controller judges the figures, in the package
 * {@code health}.
 *
 * <p>{@link io.lograft.broker.vitals.VitalsSampler} runs on the metadata loop, which touches no disk and has a network
 * thread of its own. So nothing that it watches can block it. If it stops all the same, the heartbeats stop too, and the
 * broker is fenced.
 */
package io.lograft.broker.vitals;
