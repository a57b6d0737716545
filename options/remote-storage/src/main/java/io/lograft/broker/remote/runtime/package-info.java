/**
 * Runs remote storage for the partitions that a broker leads.
 * {@link io.lograft.broker.remote.runtime.RemoteLogScheduler} is the entry: it keeps a {@code RemoteLog} for each of
 * them, carries out its effects, and purges deleted topics.
 *
 * <p>Threading: all state belongs to one loop. Logs are read, and the store is called, on other threads.
 *
 * <p>Reaches threads, clocks, the store and the quorum only through its arguments, so that the simulator can run it.
 */
package io.lograft.broker.remote.runtime;
