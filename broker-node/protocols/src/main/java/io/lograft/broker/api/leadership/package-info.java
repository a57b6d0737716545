/**
 * The gRPC admin calls for leader elections, reassignments, draining and fencing.
 *
 * <p>{@link io.lograft.broker.api.leadership.LeadershipAdminOperations} is the entry class.
 * {@link io.lograft.broker.api.leadership.BrokerFencingHistory} records when each broker's state changed. This package
 * decodes and validates requests and submits them to the controller, where {@code metadata.control} decides. Uses
 * {@code api} and the metadata's images and commands. Thread-safe.
 */
package io.lograft.broker.api.leadership;
