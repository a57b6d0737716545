/**
 * The web console's routes for queues. Like the rest of the console, they call the brokers through the SDK.
 */
package io.lograft.broker.console.queue;
