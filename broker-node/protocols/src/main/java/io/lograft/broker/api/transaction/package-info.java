/**
 * Transactions for gRPC clients: {@link io.lograft.broker.api.transaction.TransactionServiceApi} translates their calls
 * for {@code service.TransactionCoordination}, always in flow V2. Rights are checked before, in {@code api.access}.
 *
 * <p>Safe for use by several threads. May use the services, the types of {@code transaction} and {@code group}, and the
 * messages of {@code api.group}.
 */
package io.lograft.broker.api.transaction;
