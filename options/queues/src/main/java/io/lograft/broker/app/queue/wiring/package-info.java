/**
 * Creates the runtime for queues in a broker, and connects it to the core.
 */
package io.lograft.broker.app.queue.wiring;
