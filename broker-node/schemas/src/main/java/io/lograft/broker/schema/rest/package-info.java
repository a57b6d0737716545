/**
 * The registry's front for Confluent's REST API, which serializers, connectors and user interfaces speak.
 *
 * <p>{@link io.lograft.broker.schema.rest.RestFront} signs the caller in, finds the route and writes errors. The
 * classes named after routes translate one group of paths each, and decide nothing.
 */
package io.lograft.broker.schema.rest;
