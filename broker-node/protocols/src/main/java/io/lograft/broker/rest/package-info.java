/**
 * The REST API at the {@code rest://} listener, to which options add routes. It keeps no state between requests.
 *
 * <p>{@link io.lograft.broker.rest.RestApi} adds each {@link io.lograft.broker.rest.RestApiRoute} to the HTTP router. A
 * route translates its request into a call of the simple API, which is authorized like the same call over gRPC. Before a
 * write, {@link io.lograft.broker.rest.RestRecordValidator} applies the leaders' rules to the whole request. Each request
 * has a virtual thread, which waits for the call.
 *
 * <p>The resource {@code openapi.json} describes the routes, also those of the options, and tests compare it with them.
 */
package io.lograft.broker.rest;
