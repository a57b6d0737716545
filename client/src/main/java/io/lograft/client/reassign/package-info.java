/**
 * Partition reassignment for {@link io.lograft.client.Admin}: its options
 * ({@link io.lograft.client.reassign.ReassignmentOptions}) and results
 * ({@link io.lograft.client.reassign.ReassignmentOutcome}). {@link io.lograft.client.reassign.ReassignmentCalls} sends
 * the requests, and is for internal use.
 *
 * <p>Threading: immutable records; the calls may be made by any thread.
 */
package io.lograft.client.reassign;
