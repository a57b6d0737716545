/**
 * Kafka's requests about transactions: those of producers, and those of tools that look at transactions or abort them.
 * The version of each request chooses between the classic flow and V2. {@link
 * io.lograft.broker.transaction.service.TransactionCoordinatorService} decides.
 */
package io.lograft.broker.kafka.transaction;
