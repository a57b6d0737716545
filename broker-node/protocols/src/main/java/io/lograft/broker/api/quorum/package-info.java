/**
 * Serves administrators' requests about the state and the voters of the metadata quorum.
 * {@link io.lograft.broker.api.quorum.QuorumAdminGrpcHandler} is the part of {@code AdminService} that is about it.
 * Called on network threads; knows neither the other services nor their wiring.
 */
package io.lograft.broker.api.quorum;
