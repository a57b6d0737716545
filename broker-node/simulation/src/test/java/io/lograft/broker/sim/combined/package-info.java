/**
 * The simulation in which all features meet. {@link io.lograft.broker.sim.combined.CombinedRun} is one run, and each
 * {@link io.lograft.broker.sim.combined.CombinedPart} is one kind of client or operator.
 *
 * <p>The runs are judged from outside, by a {@link io.lograft.broker.sim.combined.Ledger} of what clients were told and
 * what the quorum has committed as uploaded. The ledger outlives topics and clusters.
 */
package io.lograft.broker.sim.combined;
