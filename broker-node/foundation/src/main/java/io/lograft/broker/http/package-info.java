/**
 * The HTTP port for people and monitoring. {@link io.lograft.broker.http.HttpListener} reads requests on the network
 * loops, and runs the handler that {@link io.lograft.broker.http.HttpRouter} has for each on a thread of its own.
 * {@link io.lograft.broker.http.HealthAndMetricsEndpoints} adds the routes for health, readiness and metrics, and the
 * console adds its own.
 *
 * <p>Handlers see no class of Netty. They take a {@link io.lograft.broker.http.WebRequest}, may block, and return a
 * {@link io.lograft.broker.http.WebResponse}.
 */
package io.lograft.broker.http;
