/**
 * The list to which each feature of a broker adds its services, metrics, start and stop.
 *
 * <p>{@link io.lograft.broker.app.lifecycle.BrokerLifecycle} is the entry.
 *
 * <p>Threading: filled by the thread that starts the process, and stopped by the shutdown hook's thread.
 *
 * <p>Uses no other package of the wiring, so that all of them may use this one.
 */
package io.lograft.broker.app.lifecycle;
