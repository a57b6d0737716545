/**
 * Runs the transaction coordinators, and joins them to the participants on this and other brokers. Start at {@link
 * io.lograft.broker.transaction.runtime.TransactionCoordinatorRuntime}.
 *
 * <p>Each coordinator is owned by one loop, and so are the calls between brokers. Threads, clocks and channels come in
 * as arguments, so that the simulator runs these classes too.
 */
package io.lograft.broker.transaction.runtime;
