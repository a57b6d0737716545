/**
 * The gRPC services of a broker, with one class for each service in the .proto files. They decode, validate and
 * delegate requests, and make no decisions. Their callbacks run on network threads and never block.
 */
package io.lograft.broker.api;
