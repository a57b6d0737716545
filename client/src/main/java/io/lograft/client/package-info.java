/**
 * The Java SDK. {@link io.lograft.client.Lograft} connects to a cluster, and creates producers, consumers and the admin
 * client.
 *
 * <p>This package is public API. Everything in {@code client.core} and {@code client.transport} may change without
 * notice. Each type documents its thread safety and how it is closed. This package may use those two packages, the
 * model and the wire mapping.
 */
package io.lograft.client;
