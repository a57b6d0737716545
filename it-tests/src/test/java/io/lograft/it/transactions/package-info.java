/**
 * A workload of transactions in the manner of Jepsen's for Kafka. {@link io.lograft.it.transactions.TransactionLoad} is
 * the entry. Each client library runs in a process of its own, which only carries out commands. One worker for each
 * process chooses the commands and records what happened. A pure checker then judges the history.
 */
package io.lograft.it.transactions;
