/**
 * The REST API for records and queues, at the {@code rest://} listener. It keeps no state between requests.
 *
 * <p>{@link io.lograft.broker.rest.RestApi} authenticates the client and chooses a
 * {@link io.lograft.broker.rest.RestApiRoute}. A route translates its request into a call of the simple API, which is
 * authorized like the same call over gRPC. So this package makes no decisions about permissions, quotas or records.
 * Each request has a virtual thread, which waits for the call.
 *
 * <p>The resource {@code openapi.json} describes the routes, and a test compares it with them.
 */
package io.lograft.broker.rest;
