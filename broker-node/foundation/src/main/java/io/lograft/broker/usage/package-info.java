/**
 * Counts what clients ask of a broker, for both protocols: by kind of request ({@link
 * io.lograft.broker.usage.RequestMeters}), and by client ({@link io.lograft.broker.usage.ClientUsageTracker}).
 *
 * <p>A request only increments counters that its connection or call already holds. Once a second, one thread turns the
 * counters into rates, and limits how many clients are remembered. Time enters as an argument.
 *
 * <p>A request counts where it is charged to a quota. So a relayed call counts at the broker that serves it, and a call
 * of the simple API counts where it arrives.
 */
package io.lograft.broker.usage;
