/**
 * The part of a broker that joins the cluster and replicates, without listeners: startup, readiness, and the wiring of
 * replication. {@link io.lograft.broker.app.member.BrokerReplicationStack} is the entry point, for both the real broker
 * and the simulator.
 */
package io.lograft.broker.app.member;
