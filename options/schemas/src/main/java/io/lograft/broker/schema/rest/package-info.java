/**
 * The schema registry's Confluent-compatible REST API, used by serializers, connectors and user interfaces.
 *
 * <p>{@link io.lograft.broker.schema.rest.SchemaRegistryRestHandler} adds the routes to the HTTP router, and
 * writes errors. Each {@code …Routes} class only translates the requests and responses of one group of paths.
 */
package io.lograft.broker.schema.rest;
