/**
 * A client's connection: its frames, its sign-in, its quotas, its fetch session and the order of its calls. Handlers
 * see a {@link io.lograft.broker.kafka.connection.Call}, and the connection knows none of them.
 */
package io.lograft.broker.kafka.connection;
