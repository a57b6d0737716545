/**
 * The logic of the transaction coordinator. Start at {@link io.lograft.broker.transaction.TransactionShard}. The
 * protocol is described in {@code docs/internals/transactions.md}.
 *
 * <p>Pure: no threads, clocks or I/O. A shard is owned by one loop, and all other public types are immutable.
 */
package io.lograft.broker.transaction;
