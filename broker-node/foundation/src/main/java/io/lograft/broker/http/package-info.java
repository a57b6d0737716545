/**
 * The HTTP server of the console, the schema registry and the REST API. {@link io.lograft.broker.http.HttpListener} reads
 * requests on the network loops, and serves each on a thread of its own. {@link io.lograft.broker.http.HttpRouter} finds
 * its route, and {@link io.lograft.broker.http.HttpRequestChain} runs the steps that all routes share. An
 * {@link io.lograft.broker.http.HttpApi} supplies what differs, such as the form of errors.
 *
 * <p>Endpoints see no class of Netty. They take an {@link io.lograft.broker.http.HttpCall}, may block, and return a
 * {@link io.lograft.broker.http.WebResponse}.
 */
package io.lograft.broker.http;
