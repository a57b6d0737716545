/**
 * Records and queues over plain HTTP, at the {@code rest://} listener. It keeps no state between requests.
 *
 * <p>{@link io.lograft.broker.rest.RestApi} signs the client in and chooses a {@link io.lograft.broker.rest.ApiRoute}. A
 * route translates its request into a call of the simple API, which passes that call's rule in the gate. So this package
 * decides nothing about rights, quotas or records. Each request has a virtual thread, which waits for the call.
 *
 * <p>The resource {@code openapi.json} describes the routes, and a test compares it with them.
 */
package io.lograft.broker.rest;
