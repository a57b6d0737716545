/**
 * Checks and opens the ports of a broker, for gRPC, HTTP and Kafka's protocol.
 */
package io.lograft.broker.app.listeners;
