/**
 * Transactions in a simulated cluster. {@code SimTransactions} is the workload, {@code SimTransactionHost} runs the real
 * coordinators of one process, and {@code TransactionChecker} checks their promises.
 */
package io.lograft.broker.sim.transaction;
