/**
 * Measures which brokers a leader's commits wait for, and the health of a broker's disks, threads and peer connections,
 * for its heartbeats. The controller evaluates the measurements in the package {@code health}.
 *
 * <p>{@link io.lograft.broker.vitals.BrokerHealthSampler} runs on the metadata loop, which touches no disk and has a
 * dedicated network thread, so nothing that it monitors can block it. If it stops anyway, the heartbeats stop too, and
 * the broker is fenced.
 */
package io.lograft.broker.vitals;
