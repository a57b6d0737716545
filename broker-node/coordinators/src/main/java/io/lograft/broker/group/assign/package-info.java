/**
 * The server-side partition assignors of consumer groups (KIP-848). The entry is
 * {@link io.lograft.broker.group.assign.CoordinatorAssignor}.
 *
 * <p>Pure and deterministic on every broker. Uses only the model.
 */
package io.lograft.broker.group.assign;
