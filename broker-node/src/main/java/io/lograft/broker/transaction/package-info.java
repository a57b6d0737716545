/**
 * The transaction coordinator's decisions, and the words that it shares with partition leaders and group coordinators.
 * Start at {@link io.lograft.broker.transaction.TransactionShard}. The protocol is described in {@code
 * docs/internals/transactions.md}.
 *
 * <p>Pure: no threads, clocks or I/O. A shard is owned by one loop, and all other public types are immutable. The
 * package may use the model and the record format.
 */
package io.lograft.broker.transaction;
