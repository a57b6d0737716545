/**
 * Transactions for gRPC clients. {@link io.lograft.broker.api.transaction.TransactionServiceApi} translates their calls
 * for {@code service.TransactionCoordinatorService}, always with transaction flow V2. ACLs are checked earlier, in
 * {@code api.access}.
 *
 * <p>Thread-safe. May use the services, the types of {@code transaction} and {@code group}, and the messages of
 * {@code api.group}.
 */
package io.lograft.broker.api.transaction;
