/**
 * The routes for queues at the {@code rest://} listener. Each translates its request into a call of the simple API.
 */
package io.lograft.broker.rest.queue;
